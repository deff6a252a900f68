using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The names of a book's timers, from one search of its journals. In a large book they are those of its last records.</summary>
internal sealed class StoredTimers(StoredBook storage, BookModel model)
{
    /// <summary>How many records of each journal are read if the book is too large to read them all.</summary>
    private const int LastRecords = 8192;

    private readonly Dictionary<(string Category, string Name), StoredTimer> _found = [];

    /// <summary>Whether a timer that was not found does not exist.</summary>
    public bool IsComplete { get; private set; }

    public IEnumerable<StoredTimer> Of(string category) => _found.Where(each => each.Key.Category == category).Select(each => each.Value);

    public StoredTimer? Find(string category, string name) => _found.GetValueOrDefault((category, name));

    public async ValueTask<StoredTimers> ReadAsync(CancellationToken cancellationToken)
    {
        IsComplete = await SearchAsync(isWhole: true, cancellationToken).ConfigureAwait(false);
        if (!IsComplete)
            await SearchAsync(isWhole: false, cancellationToken).ConfigureAwait(false);
        return this;
    }

    private ValueTask<bool> SearchAsync(bool isWhole, CancellationToken cancellationToken)
    {
        var search = new BoundedSearch(storage);
        return search.InAllAsync(journal => SearchAsync(search, journal, isWhole, cancellationToken), cancellationToken);
    }

    /// <summary>Only a journal that was read to its end shows what is pending.</summary>
    private async ValueTask<bool> SearchAsync(BoundedSearch search, StoredJournal journal, bool isWhole, CancellationToken token)
    {
        var pending = new PendingTimers();
        var set = new HashSet<(string Category, string Name, string Command)>();
        var carried = new TimerHistory(journal.Partition, journal.Reader).CarriedAsync(token);
        if (isWhole && !await carried.AllAsync(each => Fold(each) && search.Count(each.Data.Length), token).ConfigureAwait(false))
            return false;
        var end = isWhole ? default : await JournalEnds.ConfirmedAsync(storage, journal.Partition, token).ConfigureAwait(false);
        var from = new JournalOffset(Math.Max(0, end.Value - LastRecords));
        if (!await search.VisitAsync(journal, from, EngineEvents.OfTimers, Fold, token).ConfigureAwait(false))
            return false;
        foreach (var (category, name, command) in set)
        {
            _found.TryAdd((category, name), new(name));
            _found[(category, name)].Commands.Add(command);
        }
        foreach (var (setBy, timer) in pending.All)
            _found[(CategoryOf(setBy), timer.Name)].PendingIn ??= setBy.Stream;
        return true;

        bool Fold(RecordedEvent recorded)
        {
            var body = model.Codec.ReadWithoutUpcasts(recorded.Type, recorded.Data.Span);
            if (body is CommandScheduled timer)
                set.Add((CategoryOf(recorded), timer.Name, timer.Command));
            if (body is CommandScheduled or CancelledCommand or TimersEnded)
                pending.Apply(recorded, body);
            return true;
        }
    }

    private string CategoryOf(RecordedEvent recorded) => model.AggregateOf(recorded.Stream)?.Category ?? "";
}

/// <summary>The timers of one category that have the same name.</summary>
internal sealed record StoredTimer(string Name)
{
    /// <summary>The stored names of their commands.</summary>
    public HashSet<string> Commands { get; } = new(StringComparer.Ordinal);

    /// <summary>An aggregate in which one is pending; null if none was found.</summary>
    public StreamId? PendingIn { get; set; }
}
