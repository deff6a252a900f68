using Daybook.Testing.Faults;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Invariants;

/// <summary>What is read through tiers is what was written.</summary>
[Slow]
public sealed class ReadingTests
{
    private const int Entries = 1100;
    private readonly Attic _attic = new();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(42)]
    [InlineData(43)]
    [InlineData(Entries)]
    public async Task K1_ledger_reads_the_same_from_every_tier(int entries)
    {
        var ledger = await _attic.MoveAsync(entries);
        foreach (var hasDisk in new[] { false, true, true })
            await Attic.ExpectAsync(_attic.Open(hasDisk), ledger, entries);
        var tiers = _attic.Open(memory: 64 << 20);
        await Attic.ExpectAsync(tiers, ledger, entries);
        var reads = _attic.Under.Reads;
        await Attic.ExpectAsync(tiers, ledger, entries);
        Assert.Equal(reads, _attic.Under.Reads);
        Assert.Equal([7], (await tiers.OpenAsync(ledger)).Metadata.ToArray());
    }

    [Fact]
    public async Task K1_damaged_disk_tier_is_read_from_the_under_store_and_heals()
    {
        var ledger = await _attic.MoveAsync(Entries);
        await Attic.ExpectAsync(_attic.Open(), ledger, Entries);
        foreach (var file in _attic.Disk.List("cache"))
            _attic.Disk.FlipBit(Path.Combine("cache", file), offset: 1000);
        await Attic.ExpectAsync(_attic.Open(), ledger, Entries);

        await Attic.ExpectAsync(_attic.Open(), ledger, Entries);
        var reads = _attic.Under.Reads;
        await Attic.ExpectAsync(_attic.Open(), ledger, Entries);
        Assert.Equal(reads, _attic.Under.Reads);
    }

    [Fact]
    public async Task K1_disk_tier_that_lost_files_or_power_is_filled_again()
    {
        var ledger = await _attic.MoveAsync(Entries);
        var tiers = _attic.Open();
        await Attic.ExpectAsync(tiers, ledger, Entries);
        foreach (var file in _attic.Disk.List("cache"))
            _attic.Disk.Delete(Path.Combine("cache", file));
        await Attic.ExpectAsync(tiers, ledger, Entries);
        _attic.Disk.Crash();
        await Attic.ExpectAsync(_attic.Open(), ledger, Entries);
    }

    [Theory]
    [InlineData(FileOperation.Prepare)]
    [InlineData(FileOperation.Write)]
    public async Task K1_disk_tier_that_cannot_be_written_is_done_without_and_tried_again(FileOperation operation)
    {
        var ledger = await _attic.MoveAsync(Entries);
        _attic.Disk.Faults.FailNext(operation);
        var tiers = _attic.Open();
        await Attic.ExpectAsync(tiers, ledger, Entries);
        Assert.Empty(_attic.Disk.List("cache"));
        _attic.Disk.Faults.SpaceBytes = 0;
        _attic.Time.Advance(TimeSpan.FromMinutes(2));
        await Attic.ExpectAsync(tiers, ledger, Entries);
        Assert.Equal(2, // when it starts, and once more for all reads of the later minute
            _attic.Log.Lines.Count(line => line.Contains("The disk tier in 'cache' cannot be written", StringComparison.Ordinal)));

        _attic.Disk.Faults.SpaceBytes = long.MaxValue;
        _attic.Time.Advance(TimeSpan.FromMinutes(2));
        await Attic.ExpectAsync(tiers, ledger, Entries);
        Assert.NotEmpty(_attic.Disk.List("cache"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task K1_damaged_object_is_an_error_that_names_it(bool hasDisk)
    {
        var ledger = await _attic.MoveAsync(Entries);
        var tiers = _attic.Open(hasDisk);
        await (await tiers.OpenAsync(ledger)).ReadAsync(new EntryId(0));
        _attic.Under.Changes = _ => true;
        var damaged = await Assert.ThrowsAsync<DaybookException>(() => Attic.ExpectAsync(tiers, ledger, Entries));
        Assert.Equal(ErrorCode.Corrupted, damaged.Code);
        Assert.Matches(
            "Object '[0-9a-f]{32}/1/[0-9a-f]{32}/[0-9]+' in memory has other bytes than were written, or it is encrypted. Restore it",
            damaged.Message);
        _attic.Under.Changes = null;
        await Attic.ExpectAsync(tiers, ledger, Entries);
    }

    [Fact]
    public async Task K1_object_that_was_damaged_on_the_way_is_read_again()
    {
        var ledger = await _attic.MoveAsync(Entries);
        var reads = 0;
        _attic.Under.Changes = _ => ++reads % 2 == 1;
        await Attic.ExpectAsync(_attic.Open(hasDisk: false), ledger, Entries);
        Assert.InRange(reads, 2, int.MaxValue);
    }

    [Fact]
    public async Task K1_deleted_object_is_an_error_that_names_it_and_the_ledger_can_still_be_opened()
    {
        var ledger = await _attic.MoveAsync(10);
        await foreach (var name in _attic.Under.ListAsync(""))
            await _attic.Under.DeleteAsync(name);
        var reader = await _attic.Open().OpenAsync(ledger);
        Assert.Equal(9, reader.LastAddConfirmed.Value);
        var missing = await Assert.ThrowsAsync<DaybookException>(async () => await reader.ReadAsync(new EntryId(0)));
        Assert.Equal(ErrorCode.NoSuchObject, missing.Code);
        Assert.Contains("in memory. If the right place is mounted", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task K2_nothing_is_read_beyond_the_last_entry_or_from_a_deleted_ledger()
    {
        var ledger = await _attic.MoveAsync(100);
        var tiers = _attic.Open(memory: 64 << 20);
        var reader = await tiers.OpenAsync(ledger);
        await Attic.ExpectAsync(tiers, ledger, 100);
        await ExpectAsync(ErrorCode.NoSuchEntry, async () => await reader.ReadAsync(new EntryId(100)));
        await ExpectAsync(ErrorCode.NoSuchEntry, async () => await reader.ReadAsync(new EntryId(98), new EntryId(100)).CountAsync());
        await tiers.DeleteAsync(ledger);
        await ExpectAsync(ErrorCode.NoSuchLedger, async () => await reader.ReadAsync(new EntryId(0)));
        await ExpectAsync(ErrorCode.NoSuchLedger, async () => await tiers.OpenAsync(ledger));
        Assert.Empty(_attic.Disk.List("cache"));
        Assert.Empty(await tiers.ListAsync().ToListAsync());
    }

    [Fact]
    public async Task K3_appends_and_reads_of_recent_ledgers_need_no_tier()
    {
        _attic.Under.Throw = name => new DaybookException(ErrorCode.Unavailable, $"No way to '{name}'.");
        _attic.Disk.Faults.SpaceBytes = 0;
        var tiers = _attic.Open();
        var writer = await tiers.CreateAsync();
        for (var i = 0; i < 100; i++)
            await writer.AppendAsync(Attic.Entry(i));
        await Attic.ExpectAsync(tiers, writer.Id, 100);
        await writer.CloseAsync();
        await ExpectAsync(ErrorCode.Unavailable, async () => await tiers.Offload.CopyAsync(writer.Id, default));
        await Attic.ExpectAsync(tiers, writer.Id, 100);
    }

    [Fact]
    public async Task K4_reader_of_an_open_ledger_follows_it_into_the_under_store()
    {
        var tiers = _attic.Open();
        var ledger = await _attic.WriteAsync(50, isClosed: false);
        var reader = await tiers.OpenAsync(ledger);
        Assert.False(await tiers.Offload.CopyAsync(ledger, default));
        var reading = reader.ReadAsync(new EntryId(0), new EntryId(49)).GetAsyncEnumerator();
        for (var i = 0; i < 10; i++)
            Assert.True(await reading.MoveNextAsync());
        await tiers.RecoverAsync(ledger);
        Assert.True(await tiers.Offload.CopyAsync(ledger, default));
        await tiers.Offload.DropAsync(ledger, default);
        for (var i = 10; i < 50; i++)
        {
            Assert.True(await reading.MoveNextAsync());
            Assert.Equal(Attic.Entry(i), reading.Current.Data.ToArray());
        }
        Assert.False(await reading.MoveNextAsync());
        Assert.False(await reader.WaitAsync(new EntryId(50)));
        Assert.True(reader.IsClosed);
    }

    private static async Task ExpectAsync(ErrorCode code, Func<Task> action) =>
        Assert.Equal(code, (await Assert.ThrowsAsync<DaybookException>(action)).Code);
}
