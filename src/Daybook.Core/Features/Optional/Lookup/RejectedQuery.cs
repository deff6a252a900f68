using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Searches a part of a journal for rejections and conflicts, newest first. It reads durable records, so the partition's
/// machine is not involved.</summary>
/// <param name="partition">The partition.</param>
/// <param name="records">How many records to search at most.</param>
internal sealed class RejectedQuery(PartitionId partition, int records) : RpcRequest<RejectedReport>(Number, partition)
{
    private const int LeastBytes = 36;

    public const RpcKind Number = (RpcKind)73;
    public const int DefaultRecords = 1024, MaxRecords = 16_384;
    public const int MaxCommands = 20;

    public override bool Writes => false;

    public override bool MayBeSlow => Filter is not null && records > DefaultRecords;

    /// <summary>The only tenant whose commands are wanted; null for all.</summary>
    public string? Tenant { get; init; }

    /// <summary>Only with a filter does the response carry users, aggregates and the next offset.</summary>
    public RejectedFilter? Filter { get; init; }

    public static RejectedQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), decoder.ReadCount())
    {
        Tenant = decoder.AtEnd ? null : ReadOptional(ref decoder),
        Filter = decoder.AtEnd ? null
            : new RejectedFilter(ReadOptional(ref decoder), decoder.ReadTime(), decoder.ReadTime(), Math.Max(0, decoder.ReadInt64())),
    };

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(records);
        if (Tenant is not null || Filter is not null)
            encoder.WriteText(Tenant);
        if (Filter is null)
            return;
        encoder.WriteText(Filter.User);
        encoder.WriteInt64(Filter.Since.UtcTicks);
        encoder.WriteInt64(Filter.Until.UtcTicks);
        encoder.WriteInt64(Filter.Before);
    }

    public override ValueTask<RejectedReport> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync(
            (id, token) => new RejectedScan(Tenant, Filter ?? RejectedFilter.All).RunAsync(owner.Router.OwnerOf(id), records, token),
            Partition, cancellationToken);

    public override RejectedReport ReadResponse(ref RecordDecoder decoder)
    {
        var commands = new RejectedCommand[decoder.ReadCountOf(LeastBytes)];
        for (var i = 0; i < commands.Length; i++)
        {
            var command = new RejectedCommand(decoder.ReadGuid(), decoder.ReadTime(), (ulong)decoder.ReadInt64(), decoder.ReadText(),
                ReadOptional(ref decoder), ReadOptional(ref decoder), decoder.ReadByte() == 1);
            commands[i] = Filter is null ? command : command with
            {
                User = ReadOptional(ref decoder), Aggregates = RejectedCommand.NamesIn(decoder.ReadText()),
                HasAllAggregates = decoder.ReadByte() == 1,
            };
        }
        return new(commands) { Next = Filter is not null && decoder.ReadVarint() is > 0 and var next ? next : null };
    }

    protected override void WriteResponse(RecordEncoder encoder, RejectedReport response)
    {
        encoder.WriteVarint(response.Commands.Count);
        foreach (var command in response.Commands)
        {
            encoder.WriteGuid(command.Id);
            encoder.WriteInt64(command.Time.UtcTicks);
            encoder.WriteInt64((long)command.Fingerprint);
            encoder.WriteText(command.Reason);
            encoder.WriteText(command.Detail);
            encoder.WriteText(command.Stream);
            SentRecords.WriteFlag(encoder, command.HasPersonalDetail);
            if (Filter is null)
                continue;
            encoder.WriteText(command.User);
            encoder.WriteText(string.Join((char)RejectionHeaders.Separator, command.Aggregates!));
            SentRecords.WriteFlag(encoder, command.HasAllAggregates);
        }
        if (Filter is not null)
            encoder.WriteVarint(response.Next ?? 0);
    }

    private static string? ReadOptional(ref RecordDecoder decoder) => decoder.ReadText() is { Length: > 0 } text ? text : null;
}
