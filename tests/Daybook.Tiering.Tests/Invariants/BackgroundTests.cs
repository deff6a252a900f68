using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Testing.Faults;
using Daybook.Tiering.Copies;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Invariants;

/// <summary>The owner of a journal moves its ledgers, those of earlier owners too.</summary>
public sealed class BackgroundTests
{
    private static readonly JournalIdentity s_journal = new(Guid.Empty, 1, new PartitionId(0));
    private readonly Attic _attic = new();
    private JournalOffset? _recoveryPoint = new(1);

    [Fact]
    public async Task K9_ledger_moves_in_the_background_and_leaves_it_three_quarters_of_the_time()
    {
        _attic.Under.Throw = name =>
        {
            if (name.EndsWith("/0", StringComparison.Ordinal) || name.EndsWith("/1", StringComparison.Ordinal))
                _attic.Time.Advance(TimeSpan.FromSeconds(1)); // so long it takes to put or read an object
            return null;
        };
        var ledger = await _attic.WriteAsync(100);
        await using var tiers = await OwnAsync(new Epoch(1), ledger);
        var start = _attic.Time.GetUtcNow();

        var copy = await CopiedAsync(ledger);

        Assert.Equal(TimeSpan.FromSeconds(10 + (4 * (1 + 3))), copy.Completed - start);
        Assert.True(await tiers.Offload.IsKeptAsync(ledger, default));
        while (await tiers.Offload.IsKeptAsync(ledger, default))
            _attic.Time.Advance(await _attic.Time.NextTimerAsync());
        Assert.InRange(_attic.Time.GetUtcNow() - copy.Completed, TimeSpan.FromDays(1), TimeSpan.FromDays(1) + TimeSpan.FromMinutes(1));
        await Attic.ExpectAsync(tiers, ledger, 100);
    }

    public static TheoryData<Exception> Failures =>
        [new DaybookException(ErrorCode.Unavailable, "The bucket is away."), new TaskCanceledException("The client timed out."),
            new FormatException("A bug.")];

    [Theory, MemberData(nameof(Failures))]
    public async Task Under_store_that_failed_gets_the_ledger_later(Exception failure)
    {
        _attic.Under.Throw = _ => failure;
        var ledger = await _attic.WriteAsync(10);
        await using var tiers = await OwnAsync(new Epoch(1), ledger);
        for (var round = 0; round < 3; round++)
            _attic.Time.Advance(await _attic.Time.NextTimerAsync());
        _attic.Under.Throw = null;
        await CopiedAsync(ledger);
    }

    [Fact]
    public async Task Under_store_that_refuses_writes_makes_the_job_stuck_until_it_accepts_them()
    {
        _attic.Under.Throw = _ => new UnauthorizedAccessException("Access denied");
        _attic.Logger = new ThrowingLog();
        var ledger = await _attic.WriteAsync(10);
        await using var tiers = await OwnAsync(new Epoch(1), ledger);

        var stuck = await AfterRoundsAsync(tiers, 11);
        Assert.Equal(("offload", JobState.Failing, true), (stuck.Name, stuck.State, stuck.IsStuck));
        Assert.Matches($"offloading ledger {ledger}.*Access denied", stuck.Problem());

        _attic.Under.Throw = null;
        Assert.Equal(JobState.Idle, (await AfterRoundsAsync(tiers, 1)).State);
        Assert.NotNull(await new LedgerCopies(_attic.Coordinator).FindAsync(ledger, default));
    }

    [Fact]
    public async Task Disk_cache_is_swept_by_a_job()
    {
        await using var tiers = _attic.Open();
        var swept = await AfterRoundsAsync(tiers, 60);
        Assert.Equal(("disk-cache", _attic.Time.GetUtcNow()), (swept.Name, swept.LastSuccess));
    }

    [Fact]
    public async Task Damaged_or_truncated_ledger_does_not_keep_the_others()
    {
        var ledgers = new FaultyLedgerStore(_attic.Ledgers);
        var attic = new Attic { Ledgers = ledgers, Coordinator = _attic.Coordinator };
        var (damaged, truncated, sound) = (await attic.WriteAsync(10), await attic.WriteAsync(10), await attic.WriteAsync(10));
        ledgers.ThrowFromReads = ledger => ledger == damaged ? new DaybookException(ErrorCode.Corrupted, "A bad sector.")
            : ledger == truncated ? Ledgers.LedgerErrors.NoSuchLedger(ledger) : null;
        await using var tiers = attic.Open();
        var writer = await tiers.CreateAsync(s_journal.Link(new Epoch(1), default, null).ToBytes());
        await WriteManifestAsync(new Epoch(1), damaged, truncated, sound, writer.Id);
        var failure = await Assert.ThrowsAsync<DaybookException>(async () => await tiers.OffloadAsync());
        Assert.Equal("A bad sector.", failure.Message);
        Assert.Equal([sound], await new LedgerCopies(_attic.Coordinator).ListAsync(CopyState.Complete, default).ToListAsync());
    }

    [Fact]
    public async Task Owner_that_was_overtaken_moves_nothing()
    {
        var ledger = await _attic.WriteAsync(10);
        await using var tiers = await OwnAsync(new Epoch(1), ledger);
        await WriteManifestAsync(new Epoch(2), ledger);
        await tiers.OffloadAsync();
        Assert.Equal(0, await _attic.Under.ListAsync("").CountAsync());
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    public async Task Ledgers_that_the_next_owner_replays_are_copied_and_stay(int? recoveryPoint)
    {
        _recoveryPoint = recoveryPoint is { } offset ? new(offset) : null;
        _attic.OffloadEvery = TimeSpan.FromDays(30); // a round that saw the clock jump would rest for days, and block the call below
        var (before, after) = (await _attic.WriteAsync(10), await _attic.WriteAsync(10));
        await using var tiers = await OwnAsync(new Epoch(1), before, after);
        await tiers.OffloadAsync();
        _attic.Time.Advance(TimeSpan.FromDays(2));
        await tiers.OffloadAsync();
        Assert.Equal([before, after], await new LedgerCopies(_attic.Coordinator).ListAsync(CopyState.Complete, default).ToListAsync());
        Assert.Equal(recoveryPoint is null, await tiers.Offload.IsKeptAsync(before, default));
        Assert.True(await tiers.Offload.IsKeptAsync(after, default));
    }

    private async Task<JobStatus> AfterRoundsAsync(TieredLedgerStore tiers, int rounds)
    {
        var jobs = ((IHasJobs)tiers).Jobs;
        await jobs.SettledAsync();
        for (var round = 0; round < rounds; round++)
        {
            _attic.Time.Advance(_attic.OffloadEvery);
            await jobs.SettledAsync();
        }
        return Assert.Single(jobs.Status());
    }

    /// <summary>Creates the next ledger of the journal, as its owner does.</summary>
    private async Task<TieredLedgerStore> OwnAsync(Epoch epoch, params LedgerId[] earlier)
    {
        var tiers = _attic.Open(hasDisk: false); // these tests advance to the next timer, and a disk tier has one of its own
        var writer = await tiers.CreateAsync(s_journal.Link(epoch, default, null).ToBytes());
        await WriteManifestAsync(epoch, [.. earlier, writer.Id]);
        return tiers;
    }

    private async Task WriteManifestAsync(Epoch epoch, params LedgerId[] ledgers)
    {
        var manifest = new JournalManifest
        {
            Epoch = epoch,
            Ledgers = [.. ledgers.Select((ledger, i) => new JournalLedger(ledger, new JournalOffset(i)))],
            RecoveryPoint = _recoveryPoint is { } offset ? new RecoveryPoint(default, offset) : null,
        };
        var found = await _attic.Coordinator.ReadAsync(s_journal.Key);
        await SettledWrite.WriteAsync(_attic.Coordinator, s_journal.Key, manifest.ToBytes(), found?.Version, default);
    }

    private async Task<LedgerCopy> CopiedAsync(LedgerId ledger)
    {
        while (true)
        {
            if (await new LedgerCopies(_attic.Coordinator).FindAsync(ledger, default) is { } copy)
                return copy;
            _attic.Time.Advance(await _attic.Time.NextTimerAsync());
        }
    }
}
