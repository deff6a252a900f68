using Daybook.Core.Log;

namespace Daybook.Reactions;

/// <summary>
/// Records where new reactions and outlets start, in all partitions. A process that forwards commands does so before its first one, because
/// the present owners may not know the reaction. A reaction that is not new costs one read.
/// </summary>
internal sealed class NewReactions(StoredBook storage, TimeProvider time)
{
    private const int PartitionsAtOnce = 16;

    /// <summary>It is written last, so a reaction that is not retired there is not retired anywhere.</summary>
    private static readonly PartitionId s_marker = new(0);

    public async ValueTask RecordAsync(IReadOnlyDictionary<string, ReactionStart> reactions, CancellationToken cancellationToken)
    {
        string[] names = [.. reactions.Where(each => each.Value == ReactionStart.Now).Select(each => each.Key)];
        if (names.Length == 0)
            return;
        var map = await storage.ReadMapAsync(cancellationToken).ConfigureAwait(false);
        var recorded = (await storage.Progress.ListAsync(cancellationToken).ConfigureAwait(false)).ToLookup(each => each.Reaction);
        var added = new List<string>();
        foreach (var name in names)
        {
            if (recorded[name].Count() < map.Count || await NeedsStartAsync(name, s_marker, cancellationToken).ConfigureAwait(false))
                added.Add(name);
        }
        foreach (var some in map.All.Where(partition => partition != s_marker).Chunk(PartitionsAtOnce))
            await Task.WhenAll(some.Select(partition => RecordAsync(added, partition, cancellationToken))).ConfigureAwait(false);
        await RecordAsync(added, s_marker, cancellationToken).ConfigureAwait(false);
    }

    private async Task RecordAsync(List<string> reactions, PartitionId partition, CancellationToken cancellationToken)
    {
        JournalOffset? end = null;
        foreach (var reaction in reactions)
        {
            if (!await NeedsStartAsync(reaction, partition, cancellationToken).ConfigureAwait(false))
                continue;
            end ??= await EndOfAsync(partition, cancellationToken).ConfigureAwait(false);
            if (end is not { } offset)
                return;
            await storage.Progress.ChangeAsync(reaction, partition, found => Start(found, reaction, partition, offset), cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private ProgressState Start(ProgressState? found, string reaction, PartitionId partition, JournalOffset end)
    {
        if (found is { IsRetired: false })
            return found;
        var first = storage.Former?.StartOf(reaction, partition, end) ?? end;
        var start = ProgressState.StartingAt(first, new Epoch(found?.Epoch ?? 0), time.GetUtcNow());
        return start with { IsTentative = found is null && end.Value > 0 };
    }

    private async ValueTask<bool> NeedsStartAsync(string reaction, PartitionId partition, CancellationToken cancellationToken)
    {
        try
        {
            return await storage.Progress.ReadAsync(reaction, partition, cancellationToken).ConfigureAwait(false)
                is null or { IsRetired: true };
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat)
        {
            return false; // The reaction reports it when it starts. Commands must not fail because of it.
        }
    }

    /// <returns>Null for a damaged journal, which must not keep the process from serving the others.</returns>
    private async ValueTask<JournalOffset?> EndOfAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        try
        {
            return await JournalEnds.ConfirmedAsync(storage, partition, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger)
        {
            return null;
        }
    }
}
