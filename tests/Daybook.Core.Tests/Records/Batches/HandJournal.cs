using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Tests.Records.Batches;

/// <summary>
/// Writes a journal of wallets record by record. Transaction <c>n</c> has partition 0 as its coordinator, is decided <c>n</c> seconds after
/// <see cref="Start"/>, and adds <c>n</c> to each wallet that it names. A wallet's first event opens it instead.
/// </summary>
internal sealed class HandJournal(Journal journal)
{
    public static readonly Epoch Epoch = new(7);
    public static readonly DateTimeOffset Start = new(2025, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly EntryBuilder _entry = new(journal.Ledger, 0, default, new RecordEncoder());
    private readonly Dictionary<string, StreamHead> _heads = [];
    private readonly Dictionary<int, (Location At, string[] Streams, bool IsFollower)> _prepared = [];

    public List<JournalEntry> Entries { get; } = [];

    public JournalOffset Next => _entry.Next;

    public JournalReader Reader => journal.Reader;

    public static TransactionId Id(int number) => new(default, Epoch, number);

    public static CommandId CommandOf(int number) => new(new Guid(number, 0, 0, [0, 0, 0, 0, 0, 0, 0, 1]));

    public HandJournal Prepare(int number, params string[] streams)
    {
        var (at, isFollower) = (_entry.Begin(RecordKind.Prepared), false);
        RecordBodies.WritePrepared(_entry.Encoder, Id(number), Header(number, Start), streams.Length);
        foreach (var stream in streams)
        {
            var before = _prepared.Values.Count(prepared => prepared.Streams.Contains(stream));
            WriteGroup(HeadOf(stream), before, number);
            isFollower |= before > 0;
        }
        _prepared[number] = (at, streams, isFollower);
        return Complete();
    }

    public HandJournal Commit(params int[] numbers) => Resolve(numbers, committed: true);

    public HandJournal Abort(params int[] numbers) => Resolve(numbers, committed: false);

    /// <summary>Decides a transaction with partition 1, which also changes some wallets here.</summary>
    public HandJournal Decide(int number, params string[] streams)
    {
        var at = _entry.Begin(RecordKind.Decision);
        RecordBodies.BeginDecision(_entry.Encoder, Id(number), [new PartitionId(1)]);
        EventsRecord.Write(_entry.Encoder, Header(number, Start.AddSeconds(number)), number, streams.Length);
        foreach (var head in streams.Select(HeadOf))
        {
            WriteGroup(head, before: 0, number);
            head.Advance(head.Version + 1, at);
        }
        return Complete();
    }

    public HandJournal End(params int[] numbers)
    {
        _entry.Begin(RecordKind.End);
        RecordBodies.WriteEnd(_entry.Encoder, Array.ConvertAll(numbers, Id));
        return Complete();
    }

    /// <summary>Writes a snapshot that no program can read.</summary>
    public HandJournal Snapshot(string stream)
    {
        _entry.Begin(RecordKind.Snapshot);
        SnapshotRecord.End(_entry.Encoder, SnapshotRecord.Begin(_entry.Encoder, stream, HeadOf(stream).Version, 0));
        return Complete();
    }

    /// <summary>Ends the open entry, if it has records.</summary>
    public async Task FlushAsync()
    {
        if (_entry.Count == 0)
            return;
        _entry.Seal(Epoch);
        var bytes = _entry.Bytes.ToArray();
        Entries.Add(new JournalEntry(_entry.Ledger, _entry.Entry, EntryFrame.Open(bytes, default, default), bytes));
        await journal.AppendAsync(bytes);
        _entry.Begin(_entry.Ledger, _entry.Entry + 1, Next);
    }

    public async Task RollAsync()
    {
        await FlushAsync();
        await journal.RollAsync(Next, default);
        _entry.Begin(journal.Ledger, 0, Next);
    }

    /// <summary>Takes a recovery point. One that began at an earlier offset has the commands up to there, and the transactions and
    /// streams as they are now.</summary>
    /// <returns>Its first entry.</returns>
    public async Task<byte[]> TakePointAsync(JournalOffset? began = null)
    {
        await FlushAsync();
        await journal.TakeRecoveryPointAsync(
            async writer =>
            {
                var (state, offset) = (new PartitionState(1000), began ?? Next);
                ReplayInto(state, default, offset);
                var point = new OldRecoveryPoint(state, offset);
                ReplayInto(state, offset, Next);
                return await point.WriteAsync(writer, Epoch);
            },
            default);
        return (await (await Reader.OpenAsync(journal.Manifest.RecoveryPoint!.Ledger, default)).ReadAsync(new EntryId(0))).Data.ToArray();
    }

    public async Task CloseAsync()
    {
        await FlushAsync();
        await journal.CloseAsync(default);
    }

    private static CommandHeader Header(int number, DateTimeOffset time) => new(CommandOf(number), time.UtcTicks, CommandOptions.None, 0);

    /// <summary>Replays the records from one offset to before another.</summary>
    private void ReplayInto(PartitionState state, JournalOffset from, JournalOffset end)
    {
        foreach (var entry in Entries.Where(entry => entry.Frame.First < end))
        {
            var count = (int)(end.Value - entry.Frame.First.Value);
            new Replay(state).Apply(count >= entry.Frame.Count
                ? entry
                : entry with { Frame = entry.Frame with { Count = count }, Data = entry.Data[..entry.Places()[count]] }, from);
        }
    }

    private HandJournal Resolve(int[] numbers, bool committed)
    {
        foreach (var number in numbers)
        {
            _prepared.Remove(number, out var prepared);
            var at = _entry.Begin(RecordKind.Resolved);
            RecordBodies.WriteResolved(_entry.Encoder, Id(number), committed, prepared.At);
            foreach (var head in committed ? prepared.Streams.Select(HeadOf) : [])
            {
                if (prepared.IsFollower)
                    RecordBodies.WritePrevious(_entry.Encoder, head.Last);
                head.Advance(head.Version + 1, at);
            }
            Complete();
        }
        return this;
    }

    private void WriteGroup(StreamHead head, int before, int number)
    {
        var (encoder, version) = (_entry.Encoder, head.Version + before + 1);
        var group = before > 0
            ? EventGroup.BeginFollower(encoder, head.Name, version, count: 1)
            : EventGroup.Begin(encoder, head.Name, version, count: 1, head.Last);
        var body = StoredEvent.Begin(encoder, version == 1 ? "test.opened" : "test.changed");
        encoder.WriteRaw(Encoding.UTF8.GetBytes(version == 1 ? """{"limit":1000000}""" : $$"""{"by":{{number}}}"""));
        StoredEvent.End(encoder, body);
        EventGroup.End(encoder, group);
    }

    private StreamHead HeadOf(string stream) => _heads.TryGetValue(stream, out var head) ? head : _heads[stream] = new StreamHead(stream);

    private HandJournal Complete()
    {
        _entry.Complete();
        return this;
    }
}
