using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;
using Daybook.Projections.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Timers;

/// <summary>The timer events of a journal and of the ledger that truncation carries them in.</summary>
public sealed class TimerHistoryTests
{
    private static readonly JournalIdentity s_journal = new(new Guid("6f2d2a5e-0000-4000-8000-000000000001"), 1, default);
    private static readonly EventMetadata s_metadata = new() { CommandId = new CommandId(s_journal.Book), Time = DateTimeOffset.UnixEpoch };
    private static readonly IValueTransform s_transform = new PersonalEvents(null!, [], null);

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Timer_that_is_prepared_before_the_cut_and_committed_after_it_is_carried()
    {
        var journal = await TakeOverAsync();
        await AppendAsync(journal, 0, Prepared(1, "seat/committed"), Prepared(2, "seat/aborted"));
        await journal.RollAsync(new JournalOffset(2), default);
        await AppendAsync(journal, 2, Resolved(2, false), Prepared(3, "seat/kept"), Resolved(3, true), Resolved(1, true),
            Prepared(4, "seat/open"));
        var (cut, end, history) = (new JournalOffset(2), new JournalOffset(7), new TimerHistory(default, journal.Reader));
        var events = await history.ReadAsync(cut, end, default).ToListAsync();
        Assert.Equal(["seat/kept 3", "seat/committed 0"], events.Select(Text));
        Assert.Equal(6, history.Next.Value);

        var summary = new TimerLedgerSummary(cut, history.Next, events.Count);
        var ledger = await TimerLedger.WriteAsync(journal, summary, events.ToAsyncEnumerable(), s_transform, default);
        await journal.TruncateAsync(cut, end, default, new CarriedTimers(ledger, history.Next));
        history = new TimerHistory(default, journal.Reader);
        Assert.Equal(["seat/committed 0", "seat/kept 3"], await history.ReadAsync(end, default).Select(Text).ToListAsync());
        Assert.Equal(6, history.FirstReadable.Value);
    }

    [Fact]
    public async Task Next_owner_deletes_the_ledger_of_a_truncation_that_did_not_reach_its_cut()
    {
        var journal = await TakeOverAsync();
        var named = await WriteAsync(journal);
        await journal.AdoptAsync(new CarriedTimers(named, default), default);
        await WriteAsync(journal);
        journal = await TakeOverAsync();
        await journal.Side.CollectAsync([], default);
        Assert.Equal([named, journal.Ledger], await _ledgers.ListAsync().OrderBy(id => id.Value).ToListAsync());

        static ValueTask<LedgerId> WriteAsync(Journal journal) =>
            TimerLedger.WriteAsync(journal, new(default, default, 1), new[] { Scheduled("{}") }.ToAsyncEnumerable(), s_transform, default);
    }

    [Theory]
    [InlineData(2, 2, 1, true)]
    [InlineData(3, 3, 1, true)] // a crash has left ledgers of the chain that it stands for
    [InlineData(1, 1, 1, false)] // of an earlier truncation
    [InlineData(2, 4, 1, false)] // beyond the end of the journal
    [InlineData(2, 2, 2, false)] // interrupted
    public async Task Repair_names_a_ledger_only_if_it_is_complete_and_fits_the_chain(long cut, long next, long count, bool isNamed)
    {
        var journal = await TakeOverAsync();
        await AppendAsync(journal, 0, Prepared(1, "seat/a"), Resolved(1, true));
        await journal.RollAsync(new JournalOffset(2), default);
        await AppendAsync(journal, 2, Prepared(2, "seat/b"));
        var summary = new TimerLedgerSummary(new JournalOffset(cut), new JournalOffset(next), count);
        var ledger = await TimerLedger.WriteAsync(journal, summary, new[] { Scheduled("{}") }.ToAsyncEnumerable(), s_transform, default);
        await journal.TruncateAsync(new JournalOffset(2), default, default);
        await journal.CloseAsync(default);

        var (empty, findings) = (new MemoryCoordinator(), new List<string>());
        await new ManifestRepair(_ledgers, empty, findings.Add).RunAsync(apply: true, default);

        var manifest = Assert.Single(await LedgerAudit.ReadManifestsAsync(empty, default)).Value;
        Assert.Equal(isNamed ? new CarriedTimers(ledger, summary.Next) : null, manifest.Timers);
        Assert.Equal(!isNamed, findings.Exists(line => line.Contains("the pending timers", StringComparison.Ordinal)));
    }

    [Fact]
    public void Origin_of_the_ledger_has_its_golden_summary()
    {
        var origin = s_journal.Origin(LedgerPurpose.Timers, default) with { Timers = new(new(1200), new(1203), 17) };
        var json = Encoding.UTF8.GetString(origin.ToBytes());
        Assert.Contains(""","timers":{"cut":1200,"next":1203,"count":17}""", json, StringComparison.Ordinal);
        Assert.Equal(origin, LedgerOrigin.TryRead(origin.ToBytes()));
    }

    [Fact]
    public void Manifest_has_format_5_only_if_it_names_a_ledger()
    {
        var manifest = new JournalManifest { Start = new JournalOffset(1200), Timers = new(new LedgerId(9), new JournalOffset(1203)) };
        const string json = """{"format":5,"epoch":0,"ledgers":[],"start":1200,"checkpoint":null,"timers":{"ledger":9,"next":1203}}""";
        Assert.Equal(json, Encoding.UTF8.GetString(manifest.ToBytes()));
        Assert.Equal(manifest.Timers, JournalManifest.Parse("journals/0", Encoding.UTF8.GetBytes(json)).Timers);
        var partial = manifest with { Timers = new(null, new JournalOffset(1203)) { IsPartial = true } };
        Assert.Equal("""{"format":1,"epoch":0,"ledgers":[],"start":1200,"checkpoint":null,"timers":{"next":1203,"isPartial":true}}""",
            Encoding.UTF8.GetString(partial.ToBytes()));
        Assert.Equal(partial.Timers, JournalManifest.Parse("journals/0", partial.ToBytes()).Timers);
    }

    [Fact]
    public async Task Record_of_the_ledger_has_its_golden_bytes_and_an_encrypted_command_raises_the_format()
    {
        var entry = await EncodeAsync("{}");
        Assert.Equal(
            "4A000000" + "01" // length, kind
            + "5E2A2D6F000000408000000000000001" + "0080B5F7F57F9F08" + "00" // command id, time, no further fields
            + "11" + "01" // stored at offset 17, one group
            + "03612F31" + "05" + "01" + "00" + "23000000" // stream a/1, version 5, one event, no previous record, length
            + "1C" + Convert.ToHexString("daybook.command-scheduled.v1"u8) + "02000000" + "7B7D",
            Convert.ToHexString(entry.AsSpan(EntryFrame.HeaderBytes)));
        Assert.Equal(2, entry[1]);
        Assert.Equal(6, (await EncodeAsync("""{"Body":{"$personal":{"a/1":""}}}"""))[1]);

        static ValueTask<byte[]> EncodeAsync(string body) =>
            TimerLedger.EncodeAsync(default, default, new[] { Scheduled(body) }.ToAsyncEnumerable(), s_transform, default).SingleAsync();
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(1, 0)]
    public async Task Refill_reaches_its_target_only_with_the_last_batch(long target, long between)
    {
        var table = new MemoryProjectionWriter<TimerRow>(new TimerTable());
        await table.StartAsync(default, default);
        var refill = new TableRefill(table, default, default, default, new JournalOffset(target));
        var timer = new EndedTimer(s_journal.Book, DateTimeOffset.UnixEpoch, 1);
        await refill.AddAsync(new TimersEnded([.. Enumerable.Repeat(timer, 5000)]), Scheduled("{}"), default);
        await refill.AddAsync(new CommandScheduled("expiry", timer.At, "Expire", []), Scheduled("{}"), default);
        Assert.Equal(between, (await table.StartAsync(default, default)).Value);
        await refill.CompleteAsync(default);
        Assert.Equal((target, 2), ((await table.StartAsync(default, default)).Value, await table.QueryAsync().CountAsync()));
    }

    private static string Text(RecordedEvent recorded) => $"{recorded.Stream} {recorded.Position.Offset}";

    private static RecordedEvent Scheduled(string body) => new(new StreamId("a/1"), new StreamVersion(5),
        new Position(default, new JournalOffset(17)), EngineEvents.Scheduled, Encoding.UTF8.GetBytes(body), s_metadata);

    private static Action<EntryBuilder> Prepared(long transaction, string stream) => entry =>
    {
        entry.Begin(RecordKind.Prepared);
        RecordBodies.WritePrepared(entry.Encoder, new TransactionId(default, default, transaction), CommandHeader.Of(s_metadata, 0), 1);
        var group = EventGroup.Begin(entry.Encoder, stream, 2, 1, Location.None);
        StoredEvent.End(entry.Encoder, StoredEvent.Begin(entry.Encoder, EngineEvents.Scheduled));
        EventGroup.End(entry.Encoder, group);
    };

    private static Action<EntryBuilder> Resolved(long transaction, bool isCommitted) => entry =>
    {
        entry.Begin(RecordKind.Resolved);
        RecordBodies.WriteResolved(entry.Encoder, new TransactionId(default, default, transaction), isCommitted, Location.None);
    };

    private static async Task AppendAsync(Journal journal, long first, params Action<EntryBuilder>[] records)
    {
        using var entry = new EntryBuilder(journal.Ledger, 0, new JournalOffset(first), new RecordEncoder());
        foreach (var write in records)
        {
            write(entry);
            entry.Complete();
        }
        entry.Seal(journal.Epoch);
        await journal.AppendAsync(entry.Bytes);
    }

    private async Task<Journal> TakeOverAsync() =>
        await new JournalTakeover(_ledgers, _coordinator, s_journal, Scheduler.ThreadPool).RunAsync(new Epoch(1), default);
}
