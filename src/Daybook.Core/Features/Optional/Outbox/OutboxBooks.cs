namespace Daybook.Core.Features;

/// <summary>
/// The books whose rows this one sends. A book records its id before it writes that into a row. Copies carry the record, so a restored or
/// re-partitioned book sends the rows of its predecessors, although it has a new id.
/// </summary>
internal sealed class OutboxBooks(Book book)
{
    private readonly TimeProvider _clock = book.Scheduler.RunningClock(book.Time);
    private volatile Known? _known;
    private volatile bool _isRecorded;

    /// <summary>The id to write into rows; null until it is recorded.</summary>
    public Guid? Own => _isRecorded ? book.Storage.Value?.Id : null;

    public static RecordedNames RecordOf(Book book) => new(book, "outbox-books");

    public static string Describe(string key, OutboxEntry entry) =>
        $"The row '{key}' was queued for another book, {entry.Book}. Give each book its own table. If this book replaces that one, " +
        $"call book.Admin.{nameof(OutboxAdminExtensions.AdoptOutboxRowsAsync)}.";

    public async ValueTask RecordAsync(CancellationToken cancellationToken)
    {
        if (_isRecorded || book.Storage.Value is not { } stored)
            return;
        await RecordOf(book).AddAsync([$"{stored.Id}"], cancellationToken).ConfigureAwait(false);
        _isRecorded = true;
    }

    public async ValueTask<bool> IsForeignAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        if (entry.Book is not { } id || id == book.Storage.Value!.Id)
            return false;
        if (_known is not { } known || _clock.GetElapsedTime(known.At) >= RelayPace.Interval)
            _known = known = new(_clock.GetTimestamp(), await RecordOf(book).ReadAsync(cancellationToken).ConfigureAwait(false));
        return !known.Ids.Contains($"{id}");
    }

    private sealed record Known(long At, string[] Ids);
}
