using System.Text.Json;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>An order that is not placed yet, and the deliveries that may be placing it.</summary>
internal sealed record RemovalCheckRequest(RemovalOrder Order, RemovalCaller[] Callers);

/// <summary>Has the owner of a partition run a <see cref="PlaceSurvey"/>.</summary>
internal sealed class RemovalCheckQuery(PartitionId partition, string request)
    : JsonRpc<RemovalFindings>(Number, partition, RemovalFindingsJson.Default.RemovalFindings)
{
    public const RpcKind Number = (RpcKind)140;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    protected override string Argument => request;

    public static RemovalCheckQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadText());

    public override ValueTask<RemovalFindings> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(CheckAsync, owner, cancellationToken);

    private ValueTask<RemovalFindings> CheckAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var here = owner.Router.OwnerOf(Partition); // its stores are open
        var (order, callers) = JsonSerializer.Deserialize(request, RemovalFindingsJson.Default.RemovalCheckRequest)!;
        return new PlaceSurvey(owner.Removals.Host.Running, here, owner.Removals.Create(order, Partition))
            .RunAsync(callers, cancellationToken);
    }
}
