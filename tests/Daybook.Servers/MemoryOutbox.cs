using Daybook.Outboxes;

#pragma warning disable DAYBOOK900 // it provides a table

namespace Daybook.Servers;

/// <summary>An outbox table in memory, which outlives the processes of a book. Each command is its own transaction.</summary>
public sealed class MemoryOutbox : IOutboxTable
{
    private const string Name = "memory";

    private readonly SortedDictionary<string, string> _rows = new(StringComparer.Ordinal);
    private int _queued;

    /// <summary>Whether the calling reader finds the table empty.</summary>
    public Func<bool> IsHidden { get; set; } = () => false;

    /// <summary>How many rows were written so far.</summary>
    public int Queued => _queued;

    /// <summary>The content of each row.</summary>
    public IReadOnlyList<string> Contents => Locked(() => _rows.Values.ToList());

    /// <summary>Registers it.</summary>
    public void AddTo(DaybookBuilder book) => OutboxTables.Register(book, Name, this);

    /// <summary>Commits a row.</summary>
    public async Task<QueuedCommand> QueueAsync(IDaybook book, object command, CommandId? id = null)
    {
        var draft = new OutboxDraft(book, Name, command, id, null);
        var content = await draft.SealAsync(CancellationToken.None);
        var key = $"{Interlocked.Increment(ref _queued):x32}-000000001";
        (draft.Key, draft.HasCommitted) = (key, Locked(() => _rows.TryAdd(key, content)));
        draft.Announce();
        return draft.ToQueued(_ => new(true));
    }

    IAsyncEnumerable<OutboxRow> IOutboxTable.ReadAsync(string first, int limit, CancellationToken cancellationToken) => Locked(() => _rows
        .Where(row => !IsHidden() && string.CompareOrdinal(row.Key, first) >= 0).Take(limit)
        .Select(row => new OutboxRow(row.Key, row.Value)).ToList()).ToAsyncEnumerable();

    Task<bool> IOutboxTable.ContainsAsync(string key, CancellationToken cancellationToken) =>
        Task.FromResult(Locked(() => _rows.ContainsKey(key)));

    Task IOutboxTable.UpdateAsync(OutboxRow row, CancellationToken cancellationToken) =>
        Task.FromResult(Locked(() => _rows.Remove(row.Key) && _rows.TryAdd(row.Key, row.Content)));

    Task IOutboxTable.DeleteAsync(IReadOnlyList<string> keys, CancellationToken cancellationToken) =>
        Task.FromResult(Locked(() => keys.Count(key => _rows.Remove(key))));

    private T Locked<T>(Func<T> use)
    {
        lock (_rows)
            return use();
    }
}
