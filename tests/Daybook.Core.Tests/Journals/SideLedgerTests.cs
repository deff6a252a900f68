using System.Text;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Journals;

/// <summary>Whatever interrupts a side ledger, the manifest leads to it. Nothing here lists the store to find one.</summary>
public sealed class SideLedgerTests
{
    private static readonly JournalIdentity s_journal = new(new Guid("6f2d2a5e-0000-4000-8000-000000000001"), 1, default);

    private readonly StubbornLedgers _ledgers = new();
    private readonly MemoryCoordinator _records = new();
    private readonly InterruptedCoordinator _coordinator;

    public SideLedgerTests() => _coordinator = new(_records);

    public enum Fault { WhileFilling, BeforeNaming, AfterNaming, WhileDeleting }

    public static TheoryData<string, Fault, bool> Faults()
    {
        var cases = new TheoryData<string, Fault, bool>();
        foreach (var purpose in Enum.GetValues<LedgerPurpose>().Where(each => each is not (LedgerPurpose.Journal or LedgerPurpose.Plugin)))
        {
            foreach (var fault in Enum.GetValues<Fault>())
                cases.Add($"{purpose}", fault, true);
            foreach (var fault in Enum.GetValues<Fault>().Where(each => each != Fault.AfterNaming)) // that one ends the ownership
                cases.Add($"{purpose}", fault, false);
        }
        return cases;
    }

    [Theory]
    [MemberData(nameof(Faults))]
    public async Task L20_interrupted_replacement_leaves_only_the_ledgers_that_the_manifest_names(string kind, Fault fault, bool ownerEnds)
    {
        var (purpose, journal) = (Enum.Parse<LedgerPurpose>(kind), await TakeOverAsync());
        await journal.RollAsync(default, default);
        await ReplaceAsync(journal, purpose, () => { });

        _ledgers.RefusesToDelete = fault != Fault.WhileDeleting;
        await Assert.ThrowsAsync<DaybookException>(() => ReplaceAsync(journal, purpose, () => Inject(fault)));
        (_ledgers.RefusesToDelete, _coordinator.BeforeUpdate, _coordinator.AfterUpdate) = (false, Nothing, Nothing);
        if (ownerEnds)
            await (journal = await TakeOverAsync()).Side.CollectAsync([], default);
        else
            await ReplaceAsync(journal, purpose, () => { });

        var named = (journal.Manifest with { Truncated = null }).Named;
        Assert.Equal(named.OrderBy(id => id.Value), await _ledgers.ListAsync(default).OrderBy(id => id.Value).ToListAsync());
        await journal.ChangeAsync((manifest, _) => new(manifest), default);
        Assert.Null(journal.Manifest.Loose);
    }

    [Fact]
    public async Task Ledger_that_waits_to_be_named_outlives_the_writing_of_another()
    {
        var journal = await TakeOverAsync();
        var waiting = await journal.Side.WriteAsync(journal.Side.Origin(LedgerPurpose.Timers), writer => writer.CloseAsync(), default);
        await ReplaceAsync(journal, LedgerPurpose.RecoveryPoint, () => { });
        await journal.AdoptAsync(new CarriedTimers(waiting, default), default);
        Assert.Contains(waiting, await _ledgers.ListAsync(default).ToListAsync());
    }

    [Fact]
    public void Loose_ledgers_and_the_last_sweep_need_no_new_format()
    {
        const string json = """{"format":1,"epoch":0,"ledgers":[],"start":0,"checkpoint":null,"loose":[9],"swept":1767225600}""";
        Assert.Equal(json, Encoding.UTF8.GetString(new JournalManifest { Loose = [new LedgerId(9)], Swept = 1767225600 }.ToBytes()));
        Assert.Equal(1767225600, JournalManifest.Parse(s_journal.Key, Encoding.UTF8.GetBytes(json)).Swept);
    }

    private static Task Nothing(int update) => Task.CompletedTask;

    private static DaybookException Down() => new(ErrorCode.Unavailable, "The store is down.");

    private static async Task ReplaceAsync(Journal journal, LedgerPurpose purpose, Action filled)
    {
        if (purpose == LedgerPurpose.Rewritten)
            await journal.RewriteAsync(journal.Manifest.Ledgers[0], FillAsync, default);
        else
            await journal.Side.ReplaceAsync(journal.Side.Origin(purpose), FillAsync, Name, default);

        async ValueTask FillAsync(ILedgerWriter writer)
        {
            await writer.AppendAsync(new byte[] { 1 });
            filled();
            await writer.CloseAsync();
        }

        JournalManifest Name(JournalManifest manifest, LedgerId ledger) => purpose switch
        {
            LedgerPurpose.RecoveryPoint => manifest with { RecoveryPoint = new(ledger, default) },
            LedgerPurpose.Summaries => manifest with { Summaries = [new(ledger, default, default)] },
            LedgerPurpose.Timers => manifest with { Timers = new(ledger, default) },
            _ => manifest with { Commands = IndexIn(ledger) },
        };
    }

    private static CommandIndex IndexIn(LedgerId ledger) =>
        new(1, default, new(1), [new CommandRun(default, new(1), 0, 0, default) { Layout = new(ledger, 1, 0, 12, 1, 1, 0) }]);

    private void Inject(Fault fault)
    {
        if (fault == Fault.WhileFilling)
            throw Down();
        if (fault == Fault.BeforeNaming)
            _coordinator.BeforeUpdate = _ => throw Down();
        if (fault == Fault.AfterNaming)
            _coordinator.AfterUpdate = _ => throw Down();
        if (fault == Fault.WhileDeleting)
            _coordinator.AfterUpdate = _ => Task.FromResult(_ledgers.RefusesToDelete = true);
    }

    private async Task<Journal> TakeOverAsync() =>
        await new JournalTakeover(_ledgers, _coordinator, s_journal, Scheduler.ThreadPool).RunAsync(new Epoch(1), default);

    private sealed class StubbornLedgers() : ForwardingLedgers(new MemoryLedgerStore())
    {
        public bool RefusesToDelete { get; set; }

        public override async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken)
        {
            if (RefusesToDelete && await FoundLedger.FindAsync(this, ledger, cancellationToken) is not null)
                throw Down();
            await base.DeleteAsync(ledger, cancellationToken);
        }
    }
}
