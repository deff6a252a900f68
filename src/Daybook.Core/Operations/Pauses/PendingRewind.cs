using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Common;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>A paused reaction that was rewound.</summary>
/// <param name="Name">Its name, with the prefix.</param>
/// <param name="Events">How many events it gets again when it is resumed.</param>
internal sealed record PendingRewind(string Name, long Events)
{
    public static Query<IReadOnlyList<PendingRewind>> All { get; } =
        Query.OfRunningBook("api/rewinds", PendingRewindJson.Default.IReadOnlyListPendingRewind, ListAsync);

    /// <summary>Counts the events that a reaction has yet to get again, with one request for each process.</summary>
    /// <returns>Null if an owner runs a release that cannot count them.</returns>
    public static async Task<long?> CountAsync(RunningBook book, string reaction, bool includesSkipped, CancellationToken token)
    {
        var partitions = (await book.ConnectedAsync(token).ConfigureAwait(false)).Partitions;
        var counts = new Dictionary<int, long>();
        try
        {
            foreach (var partition in partitions.Map.All.Where(each => !counts.ContainsKey(each.Value)))
            {
                var query = new PendingRewindQuery(partition, reaction, includesSkipped);
                foreach (var (number, events) in await partitions.QueryAsync(query, token).ConfigureAwait(false))
                    counts[number] = events;
            }
            return counts.Values.Sum();
        }
        catch (DaybookException e) when (RpcRequest.IsUnknownKind(e))
        {
            return null;
        }
    }

    private static async Task<IReadOnlyList<PendingRewind>> ListAsync(RunningBook book, QueryArguments arguments, CancellationToken token)
    {
        var pending = new List<PendingRewind>();
        foreach (var paused in await PauseList.All.RunAsync(book, arguments, token).ConfigureAwait(false))
        {
            try
            {
                if (paused.Name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal)
                    && await CountAsync(book, paused.Name, includesSkipped: false, token).ConfigureAwait(false) is { } events and > 0)
                    pending.Add(new PendingRewind(paused.Name, events));
            }
            catch (DaybookException e) when (e.Code is ErrorCode.InvalidArgument or ErrorCode.UnknownType)
            {
                // It is an outlet, or no longer part of the application.
            }
        }
        return pending;
    }
}

/// <summary>Counts the events that a reaction has yet to get again, for each partition of the process that owns one.</summary>
internal sealed class PendingRewindQuery(PartitionId partition, string reaction, bool includesSkipped)
    : JsonRpc<Dictionary<int, long>>(Number, partition, PendingRewindJson.Default.DictionaryInt32Int64)
{
    public const RpcKind Number = (RpcKind)183;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static PendingRewindQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadText(), decoder.ReadByte() == 1);

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(reaction);
        encoder.WriteByte(includesSkipped ? (byte)1 : (byte)0);
    }

    public override async ValueTask<Dictionary<int, long>> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var projections = (BookProjections)owner.Projections;
        var counts = new Dictionary<int, long>();
        foreach (var each in owner.Router.Status().Where(status => status.IsOwned).Select(status => status.Partition).Union([Partition]))
        {
            var run = await projections.Registry.RewindableAsync(reaction, each, mustBePaused: false, cancellationToken)
                .ConfigureAwait(false);
            counts[each.Value] = await new RewindSearch(run, projections.Progress, reaction)
                .CountPendingAsync(includesSkipped, cancellationToken).ConfigureAwait(false);
        }
        return counts;
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<PendingRewind>))]
[JsonSerializable(typeof(Dictionary<int, long>))]
internal sealed partial class PendingRewindJson : JsonSerializerContext;
