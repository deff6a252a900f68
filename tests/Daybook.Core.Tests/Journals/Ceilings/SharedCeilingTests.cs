using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Journals.Ceilings;

public sealed class SharedCeilingTests
{
    private static readonly TimeSpan s_beyondCeiling = TimeSpan.FromSeconds(5);

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly InterruptedCoordinator _coordinator = new(new MemoryCoordinator());
    private int _writes;

    public SharedCeilingTests()
    {
        _coordinator.AfterUpdate = _ => Task.FromResult(Interlocked.Increment(ref _writes));
        _coordinator.AfterCreate = () => Task.FromResult(Interlocked.Increment(ref _writes));
    }

    [Fact]
    public async Task Successors_start_above_all_promises_whatever_is_slow_or_fails()
    {
        var shared = 0;
        for (var seed = 0; seed < Tier.Size(200, 20_000); seed++)
        {
            var race = new CeilingRace(seed, (_, value) => value);
            Assert.True(await race.KeepsPromisesAsync(), $"seed {seed}");
            shared += race.SharedPromises;
        }
        Assert.True(shared > 500, $"Only {shared} promises used a shared ceiling.");
    }

    [Theory]
    [InlineData("the record has no successors")]
    [InlineData("the record has no number")]
    [InlineData("the manifest names no record")]
    [InlineData("the manifest does not keep what its owner found")]
    public async Task Race_finds_a_rule_that_is_left_out(string bug)
    {
        var seed = 0;
        while (await new CeilingRace(seed, Tamper).KeepsPromisesAsync())
            Assert.True(++seed < 200, "No seed has found it.");

        byte[] Tamper(string key, byte[] value) => (bug, CoordinationKey.IsChild(BookKeys.Ceilings, key)) switch
        {
            ("the record has no successors", true) => (SharedCeiling.Parse(key, value) with { Successors = [] }).ToBytes(),
            ("the record has no number", true) => (SharedCeiling.Parse(key, value) with { Ticks = 0 }).ToBytes(),
            ("the manifest names no record", false) => (JournalManifest.Parse(key, value) with { SharedCeiling = null }).ToBytes(),
            ("the manifest does not keep what its owner found", false) =>
                (JournalManifest.Parse(key, value) with { Ceiling = new(1, 0) }).ToBytes(),
            _ => value,
        };
    }

    [Fact]
    public async Task Process_raises_one_ceiling_for_all_partitions()
    {
        var process = NewProcess();
        var owners = await Task.WhenAll(Enumerable.Range(0, 64).Select(process.TakeOverAsync));

        Assert.Equal(1, await CountWritesOfPromisesAsync(owners));
    }

    [Fact]
    public async Task Promise_in_a_new_era_is_stored_in_the_manifest()
    {
        var owner = await NewProcess().TakeOverAsync(0);

        owner.Process.Clock.Observe(SequenceNumber.EndOf(1));
        await owner.PromiseAsync();

        Assert.Equal(2, owner.Promised.Era);
        Assert.Equal(2, owner.Journal.Manifest.Ceiling!.Era);
    }

    [Fact]
    public async Task Replaced_owner_stops_at_its_next_ceiling_and_keeps_its_other_partitions()
    {
        var process = NewProcess();
        var lost = await process.TakeOverAsync(0);
        var kept = await process.TakeOverAsync(1);
        await NewProcess().TakeOverAsync(0);
        process.Time.Advance(s_beyondCeiling);

        var error = await Assert.ThrowsAsync<DaybookException>(lost.PromiseAsync);

        Assert.Equal(ErrorCode.VersionMismatch, error.Code);
        Assert.Equal(1, await CountWritesOfPromisesAsync([kept]));
    }

    [Fact]
    public async Task Takeovers_that_wait_for_a_record_share_a_write()
    {
        var record = new CeilingRecords(Scheduler.ThreadPool)[0];
        var released = new TaskCompletionSource();
        _coordinator.BeforeRead = () => released.Task;

        var takeovers = Enumerable.Range(0, 64)
            .Select(number => record.SucceedAsync(_coordinator, new PartitionId(number), new Epoch(2), default).AsTask()).ToList();
        released.SetResult();
        await Task.WhenAll(takeovers);

        Assert.Equal(1, _writes);
        var stored = (await _coordinator.ReadAsync("ceilings/0"))!;
        Assert.Equal(Enumerable.Repeat(2L, 64), SharedCeiling.Parse(stored.Key, stored.Value.Span).Successors);
    }

    [Theory, InlineData("{"), InlineData("{}"), InlineData("null"), InlineData("""{"era":1,"ticks":5,"successors":null}""")]
    public async Task Damaged_record_stops_a_takeover_until_it_is_deleted(string damage)
    {
        await NewProcess().TakeOverAsync(3);
        var damaged = await _coordinator.CreateAsync("ceilings/3", Encoding.UTF8.GetBytes(damage));

        var error = await Assert.ThrowsAsync<DaybookException>(() => NewProcess().TakeOverAsync(3));
        await _coordinator.DeleteAsync(damaged.Key, damaged.Version);

        Assert.Equal(ErrorCode.Corrupted, error.Code);
        Assert.Contains("'ceilings/3' is damaged", error.Message, StringComparison.Ordinal);
        Assert.Equal(new Epoch(3), (await NewProcess().TakeOverAsync(3)).Journal.Epoch);
    }

    [Fact]
    public void Record_and_manifest_keep_their_form()
    {
        var stored = """{"era":2,"ticks":9,"successors":[0,7]}"""u8.ToArray();

        Assert.Equal(stored, SharedCeiling.None.RaisedTo(new(2, 9)).With([new(new PartitionId(1), new Epoch(7))]).ToBytes());
        Assert.Equal(stored, SharedCeiling.Parse("ceilings/0", stored).ToBytes());
        var manifest = Encoding.UTF8.GetString(new JournalManifest { SharedCeiling = 0 }.ToBytes());
        Assert.Contains(""","sharedCeiling":0""", manifest, StringComparison.Ordinal);
    }

    [Fact]
    public void Copy_of_a_journal_names_no_record()
    {
        JournalManifest[] journals = [new() { Ceiling = new(2, 5), SharedCeiling = 1 }];

        var copy = NewBook.CeilingOver(journals)(journals[0]);

        Assert.Null(copy.SharedCeiling);
        Assert.Equal(SequenceNumber.EndOf(2), copy.Ceiling!.Number);
    }

    private CeilingProcess NewProcess() => new(_ledgers, _coordinator);

    private async Task<int> CountWritesOfPromisesAsync(Ownership[] owners)
    {
        var process = owners[0].Process;
        process.Time.Advance(s_beyondCeiling);
        var wanted = process.Clock.Now;
        _writes = 0;
        await Task.WhenAll(owners.Select(owner => owner.PromiseAsync()));
        Assert.All(owners, owner => Assert.True(owner.Promised >= wanted));
        return _writes;
    }
}
