using System.Collections.Concurrent;
using System.Text;
using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Finds the events that have expired or were truncated. It reads each journal at most once. Not thread-safe.</summary>
/// <param name="book">The book.</param>
/// <param name="searched">The results of earlier searches. It is updated.</param>
internal sealed class JournalGaps(StoredBook book, SearchedLedgers searched)
{
    /// <summary>Stands for events whose streams are not known.</summary>
    private const string AnyCategory = "";

    private readonly Dictionary<PartitionId, Dictionary<string, JournalOffset>> _firstByCategory = [];

    /// <summary>Whether a read model includes records that have lost events of some categories.</summary>
    /// <param name="progress">What it includes.</param>
    /// <param name="categories">Null for all.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask<bool> AnyInAsync(
        ReadModelProgress progress, IReadOnlyList<string>? categories, CancellationToken cancellationToken)
    {
        foreach (var (partition, next) in progress.Checkpoints.OrderBy(each => each.Key))
        {
            if (await FirstAsync(partition, categories, cancellationToken).ConfigureAwait(false) < next)
                return true;
        }
        return false;
    }

    /// <returns>An offset at or before the first record that has lost events of the categories; null if none has.</returns>
    public async ValueTask<JournalOffset?> FirstAsync(
        PartitionId partition, IReadOnlyList<string>? categories, CancellationToken cancellationToken)
    {
        if (!_firstByCategory.TryGetValue(partition, out var first))
            _firstByCategory[partition] = first = await SearchAsync(partition, cancellationToken).ConfigureAwait(false);
        return first.Where(each => each.Key == AnyCategory || categories?.Contains(each.Key) != false)
            .Select(each => (JournalOffset?)each.Value).MinBy(offset => offset!.Value.Value);
    }

    /// <summary>Only a ledger that was rewritten can have expired events.</summary>
    private async ValueTask<Dictionary<string, JournalOffset>> SearchAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        Dictionary<string, JournalOffset> first = [];
        if (await book.ReadJournalAsync(partition, cancellationToken).ConfigureAwait(false) is not { } journal)
            return first;
        if (journal.MayLackRecords)
            return new() { [AnyCategory] = default };
        var ledgers = await journal.ReadLedgersAsync(cancellationToken).ConfigureAwait(false);
        var results = new Dictionary<LedgerId, Dictionary<string, JournalOffset>>();
        foreach (var (link, next) in ledgers.Zip(ledgers.Skip(1)).Where(each => each.First.Rewritten is not null))
        {
            results[link.Stored] = searched.ByPartition.GetValueOrDefault(partition)?.GetValueOrDefault(link.Stored)
                ?? await SearchAsync(journal, link.First, next.First, cancellationToken).ConfigureAwait(false);
            foreach (var (category, offset) in results[link.Stored])
                first.TryAdd(category, offset);
        }
        searched.ByPartition[partition] = results;
        return first;
    }

    private static async ValueTask<Dictionary<string, JournalOffset>> SearchAsync(
        StoredJournal journal, JournalOffset from, JournalOffset end, CancellationToken cancellationToken)
    {
        Dictionary<string, JournalOffset> first = [];
        await foreach (var entry in journal.Reader.ReadAsync(from, end, cancellationToken).ConfigureAwait(false))
        {
            Note(entry, first);
            Job.Heartbeat();
        }
        return first;
    }

    private static void Note(JournalEntry entry, Dictionary<string, JournalOffset> first)
    {
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            for (var groups = cursor.Read().Groups; groups.Left > 0;)
            {
                if (groups.Next() is { HasExpired: true } group)
                    first.TryAdd(Encoding.UTF8.GetString(group.Stream[..Math.Max(0, group.Stream.IndexOf((byte)'/'))]), entry.Frame.First);
            }
        }
    }
}

/// <summary>The first gap of each category in the rewritten ledgers. A ledger never changes, so it is read only once. Thread-safe.
/// </summary>
internal sealed class SearchedLedgers
{
    public ConcurrentDictionary<PartitionId, Dictionary<LedgerId, Dictionary<string, JournalOffset>>> ByPartition { get; } = new();
}
