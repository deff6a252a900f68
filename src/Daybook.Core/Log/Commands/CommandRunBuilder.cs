using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Collects the commands of a range of the journal for one run. Times are in Unix milliseconds.</summary>
/// <param name="key">The key of the index.</param>
/// <param name="from">The first offset of the range.</param>
/// <param name="horizon">Commands up to this time are past the retention, and left out unless a reaction or timer sent them.</param>
/// <param name="notBefore">No command counts as older than this, or than one before it, so a clock that is set back expires none.</param>
internal sealed class CommandRunBuilder(long key, JournalOffset from, long horizon, long notBefore) : IDisposable
{
    /// <summary>The most records that one run is built from. With <see cref="MostBytes"/> it bounds the memory of a builder.</summary>
    public const int MostRecords = 500_000;

    private const int MostBytes = 32 << 20;
    private const int BytesPerTurn = 256 * 1024;

    private readonly JournalOffset _from = from;
    private IdRange _ids = IdRange.Empty;
    private long _oldest = long.MaxValue;
    private long _newest = notBefore;

    /// <summary>See <see cref="CommandRun.HasOutcomes"/>.</summary>
    public bool HasOutcomes { get; init; }

    /// <summary>Whether those outcomes get their <see cref="ResultSources"/>.</summary>
    public bool KeepsSources { get; init; }

    /// <summary>Gets its random ids.</summary>
    public CommonFilterWriter? Common { get; init; }

    public RunBuffer Items { get; } = new();

    /// <summary>The offset after the last record that was looked at.</summary>
    public JournalOffset Next { get; private set; } = from;

    /// <summary>How many commands were looked at, including those that were left out.</summary>
    public int Seen { get; private set; }

    /// <summary>Whether one of them was past the retention.</summary>
    public bool HasSeenExpired { get; private set; }

    public bool IsFull => Items.Count >= MostRecords || Items.Bytes >= MostBytes;

    /// <summary>The run so far, without its layout.</summary>
    public CommandRun Run =>
        new(_from, Next, Math.Min(_oldest, _newest), _newest, _ids) { HasOutcomes = HasOutcomes, IsExpired = _newest <= horizon };

    /// <summary>Takes the commands up to a durable offset from memory, as far as they are there and one run takes them.</summary>
    public async ValueTask TakeAsync(
        AppendedCommands appended, JournalOffset end, Scheduler scheduler, CancellationToken cancellationToken)
    {
        for (end = Limit(end); Next < end && appended.TryFeed(this, end);)
        {
            await scheduler.YieldAsync().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Reads durable records up to an offset, or until one run has enough.</summary>
    public async ValueTask ReadAsync(JournalReader journal, JournalOffset end, Scheduler scheduler, CancellationToken cancellationToken)
    {
        end = Limit(end);
        var cursor = new JournalCursor(journal, Next);
        await using var disposing = cursor.ConfigureAwait(false);
        for (var (bytes, hasEnded) = (0, false); Next < end && !IsFull;)
        {
            if (await cursor.ReadAsync(end, cancellationToken).ConfigureAwait(false) is not { } entry)
            {
                // The reader of an open ledger may lag behind its writer. One that has ended may have got its last entries just before.
                var mayHaveMore = await cursor.WaitAsync(cancellationToken).ConfigureAwait(false);
                hasEnded = mayHaveMore || !hasEnded ? !mayHaveMore
                    : throw new DaybookException(ErrorCode.Corrupted, $"The journal ends at offset {Next} instead of {end}.");
                continue;
            }
            Add(entry, end);
            (bytes, hasEnded) = (bytes + entry.Data.Length, false);
            if (bytes < BytesPerTurn)
                continue;
            bytes = 0;
            await scheduler.YieldAsync().ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Adds a command without its outcome. Offsets must increase.</summary>
    public void Add(in IndexedCommand command)
    {
        if (TryNote(command, out var hash, out var isPermanent))
            Items.Add(hash, command.Offset, isPermanent, Items.Values.Length);
        Next = command.Offset.Plus(1);
    }

    /// <summary>Passes over records that have no command.</summary>
    public void SkipTo(JournalOffset next) => Next = next;

    public void Dispose() => Items.Dispose();

    private JournalOffset Limit(JournalOffset end) => new(Math.Min(end.Value, _from.Value + MostRecords));

    private void Add(JournalEntry entry, JournalOffset end)
    {
        var offset = entry.Frame.First;
        for (var cursor = entry.Records; offset < end && cursor.MoveNext(); offset = offset.Plus(1))
        {
            if (offset >= Next && IndexedCommand.TryRead(cursor, offset, out var command)
                && TryNote(command, out var hash, out var isPermanent))
                Items.Add(hash, offset, isPermanent, Keep(cursor, entry));
        }
        Next = offset;
    }

    /// <returns>Where the value begins.</returns>
    private int Keep(in RecordCursor record, JournalEntry entry)
    {
        var start = Items.Values.Length;
        if (HasOutcomes)
            KeptOutcome.Write(Items.Values, record, entry.Features, KeepsSources);
        return start;
    }

    /// <returns>False for a command that is left out.</returns>
    private bool TryNote(in IndexedCommand command, out ulong hash, out bool isPermanent)
    {
        var time = command.Time;
        Seen++;
        (_newest, isPermanent, hash) = (Math.Max(_newest, time), command.CausedAt != 0, 0);
        if (isPermanent) // a lookup skips the runs that are much older than its cause, which a fast clock may have stamped
            _newest = Math.Max(_newest, command.CausedAt * 1000 - CommandRun.ClockMargin);
        HasSeenExpired |= _newest <= horizon;
        if (_newest <= horizon && !isPermanent)
            return false;
        var id = CommandKey.Of(command.Id, key);
        (_ids, hash) = (_ids.With(id, time), id.Hash);
        if (id.Time < 0)
            Common?.Add(command.Id);
        if (!isPermanent)
            _oldest = Math.Min(_oldest, time);
        return true;
    }
}
