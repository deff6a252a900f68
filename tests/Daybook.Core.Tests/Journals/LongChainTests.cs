using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Servers;

namespace Daybook.Core.Tests.Journals;

/// <summary>Chains with more links than a manifest holds. Most tests use pages of two links, and two references in a page.</summary>
public sealed class LongChainTests
{
    private static readonly JournalIdentity s_journal = new(new Guid("6f2d2a5e-0000-4000-8000-000000000001"), 1, new PartitionId(0));
    private static readonly ChainLimits s_small = new(PageLinks: 2, PageParts: 2);
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Theory, InlineData(512, 1), InlineData(513, 4)]
    public async Task Manifest_keeps_its_format_while_it_holds_all_links(int links, int format)
    {
        await Record().WriteAsync(Chain(links), null, default);
        Assert.Equal(format, (await StoredAsync()).Format);
        Assert.Equal(Chain(links).ToBytes(), (await Record().ReadWholeAsync(default))!.ToBytes());
    }

    [Fact]
    public async Task Manifest_and_page_have_the_documented_json()
    {
        await Record(new ChainLimits(1, 2)).WriteAsync(Chain(3), null, default);
        Assert.Equal(
            """{"format":4,"epoch":1,"earlier":[{"name":"1-05a5f362c36eff730eb8","level":0,"count":1,"first":0,"low":1"""
                + ""","high":1,"sum":1}],"ledgers":[{"id":2,"first":1},{"id":3,"first":2}],"start":0,"checkpoint":null}""",
            await TextAsync(s_journal.Key));
        Assert.Equal("""{"parts":[],"ledgers":[{"id":1,"first":0}],"format":1,"basis":null}""",
            await TextAsync("chains/0-1-05a5f362c36eff730eb8"));
    }

    [Fact]
    public async Task Takeover_of_100_000_links_reads_one_small_record_and_a_search_two_more()
    {
        var chain = Chain(100_000);
        await (await _ledgers.CreateAtAsync(chain.Ledgers[^1].Id)).CloseAsync();
        await Record().WriteAsync(chain, null, default);
        var reads = 0;
        var counted = new InterruptedCoordinator(_coordinator) { BeforeRead = () => Task.FromResult(++reads) };
        var journal = await new JournalTakeover(_ledgers, counted, s_journal, Scheduler.ThreadPool).RunAsync(new Epoch(2), default);
        Assert.Equal((1, 99_999L), (reads, journal.RecoveredNext.Value));
        Assert.InRange((await TextAsync(s_journal.Key)).Length, 0, 20_000);
        Assert.Equal(chain.Ledgers[777], await journal.Reader.FindLinkAsync(chain.Ledgers[777].Id, default));
        Assert.Equal(3, reads);
    }

    [Theory, InlineData(19, 0), InlineData(20, 1)]
    public void Owner_warns_when_the_book_may_have_two_million_ledgers(int partitions, int warnings)
    {
        var log = new LogLines();
        var manifest = Chain(1) with { Earlier = [new ChainPart("1-a", 1, 99_999, default, 0, 0, 0)] };
        ChainWarning.LogIfLong(log, default, partitions, manifest.PagedLength);
        Assert.Equal(warnings, log.Lines.Count(line => line.Contains("has 100000 ledgers", StringComparison.Ordinal)));
    }

    /// <summary>Writes of the manifest fail before or after they took effect, and the owner ends there.</summary>
    [Fact]
    public async Task J1_L21_chain_stays_whole_through_rolls_rewrites_truncations_and_crashes()
    {
        for (var seed = 0; seed < Tier.Size(3, 300); seed++)
            await new LongChainTests().RunAsync(new Random(seed));
    }

    [Fact]
    public async Task J2_owner_that_loses_after_it_stored_a_page_changes_nothing_and_the_page_is_collected()
    {
        var old = await GrowAsync(await TakeOverAsync(), links: 4);
        await AppendAsync(old);
        var owner = await TakeOverAsync();
        await Assert.ThrowsAsync<DaybookException>(() => old.RollAsync(new JournalOffset(4), default).AsTask());
        Assert.Equal(2, (await _coordinator.ListAsync(BookKeys.ChainPages)).Count);
        await GrowAsync(owner, links: 3);
        await ExpectWholeAsync(owner, isSwept: true);
    }

    [Fact]
    public async Task J2_late_sweep_of_a_former_owner_spares_the_pages_of_its_successor()
    {
        var old = await GrowAsync(await TakeOverAsync(), links: 5);
        var owner = await GrowAsync(await TakeOverAsync(), links: 9);
        await Record().Pages.SweepAsync(old.Manifest, default);
        await ExpectWholeAsync(owner, isSwept: true);
    }

    [Fact]
    public async Task Reader_of_the_whole_chain_begins_again_when_a_page_is_replaced()
    {
        var (owner, reads) = (await GrowAsync(await TakeOverAsync(), links: 9), 0);
        var racing = new InterruptedCoordinator(_coordinator)
        {
            BeforeRead = () => ++reads == 2 ? RewriteAsync(owner, 0) : Task.CompletedTask,
        };
        Assert.NotNull((await new ManifestRecord(racing, s_journal.Key).ReadWholeAsync(default))!.Ledgers[0].Rewritten);
    }

    [Fact]
    public async Task Rewritten_ledger_of_an_old_link_is_not_collected()
    {
        await RewriteAsync(await GrowAsync(await TakeOverAsync(), links: 9), 0);
        var owner = await TakeOverAsync();
        await owner.Side.CollectAsync(await FoundLedger.AllAsync(_ledgers, default), default);
        await ExpectWholeAsync(owner, isSwept: true);
    }

    private static JournalManifest Chain(int links) => new()
    {
        Epoch = new Epoch(1),
        Ledgers = [.. Enumerable.Range(0, links).Select(i => new JournalLedger(new LedgerId(i + 1), new JournalOffset(i)))],
    };

    private async Task RunAsync(Random random)
    {
        Task MayCrash() => random.Next(20) == 0 ? throw new DaybookException(ErrorCode.Closed, "The process ends.") : Task.CompletedTask;
        var crashing = new InterruptedCoordinator(_coordinator) { BeforeUpdate = _ => MayCrash(), AfterUpdate = _ => MayCrash() };
        Journal? owner = null;
        for (var step = 0; step < 80; step++)
        {
            try
            {
                owner = owner is null || random.Next(10) == 0 ? await TakeOverAsync(crashing) : await ChangeAsync(owner, random);
                await ExpectWholeAsync(owner, isSwept: false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Closed)
            {
                owner = null;
            }
        }
        await ExpectWholeAsync(await GrowAsync(await TakeOverAsync(), links: 6), isSwept: true);
    }

    private static async Task<Journal> ChangeAsync(Journal owner, Random random)
    {
        var links = (await owner.Reader.WholeAsync(default)).Ledgers;
        var (choice, at) = (random.Next(10), random.Next(links.Count));
        if (choice == 0)
            Assert.Equal(links[at].First, await owner.TruncateAsync(links[at].First, default, default));
        else if (choice < 4 && at < links.Count - 1)
            await RewriteAsync(owner, at);
        else
            await GrowAsync(owner, links: 3);
        return owner;
    }

    /// <summary>Each closed ledger has one record, so all offsets before the last link must be readable.</summary>
    private async Task ExpectWholeAsync(Journal owner, bool isSwept)
    {
        var (stored, whole) = (await StoredAsync(), (await Record().ReadWholeAsync(default))!);
        var reader = new JournalReader(_ledgers, s_journal.Key, stored, Record().Pages);
        var entries = await reader.ReadAsync(whole.Start, whole.Ledgers[^1].First, default).ToListAsync();
        Assert.Equal(whole.Ledgers[^1].First.Value - whole.Start.Value, entries.Count);
        Assert.Equal(whole.Ledgers.SkipLast(1).Select(link => link.Id), entries.Select(entry => entry.Ledger));
        Assert.Equal(whole.Ledgers, (await owner.Reader.WholeAsync(default)).Ledgers);
        Assert.InRange(stored.Recent.Count, 1, 2 * s_small.PageLinks);
        if (isSwept)
            Assert.Equal(await CountPagesAsync(stored.Earlier!), (await _coordinator.ListAsync(BookKeys.ChainPages)).Count);
    }

    private async Task<int> CountPagesAsync(IReadOnlyList<ChainPart> parts) => parts.Count
        + (await Task.WhenAll(parts.Select(async part => await CountPagesAsync((await Record().Pages.ReadAsync(part, default)).Parts))))
            .Sum();

    /// <summary>Goes on until the chain ends with this many links of the owner.</summary>
    private static async Task<Journal> GrowAsync(Journal owner, int links)
    {
        for (var i = 1; i < links; i++)
            await owner.RollAsync(await AppendAsync(owner), default);
        return owner;
    }

    private static async Task<JournalOffset> AppendAsync(Journal owner)
    {
        var (entry, frame) = (new byte[EntryFrame.HeaderBytes], new EntryFrame(owner.Epoch, owner.Manifest.Recent[^1].First, 1));
        frame.Seal(entry, EntryFormat.Of(2));
        await owner.AppendAsync(entry);
        return frame.Next;
    }

    private static async Task RewriteAsync(Journal owner, int index)
    {
        var link = (await owner.Reader.WholeAsync(default)).Ledgers[index];
        await owner.RewriteAsync(
            link,
            async rewritten =>
            {
                await rewritten.AppendAsync((await owner.Reader.ReadAsync(link.Id, 0, 0, default))[0].Data);
                await rewritten.CloseAsync();
            },
            default);
    }

    private async Task<Journal> TakeOverAsync(ICoordinator? coordinator = null) =>
        await new JournalTakeover(_ledgers, coordinator ??= _coordinator, s_journal, Scheduler.ThreadPool)
        {
            Record = new ManifestRecord(coordinator, s_journal.Key) { Limits = s_small },
        }.RunAsync(new Epoch(1), default);

    private ManifestRecord Record(ChainLimits? limits = null) =>
        new(_coordinator, s_journal.Key) { Limits = limits ?? ChainLimits.Default };

    private async Task<JournalManifest> StoredAsync() =>
        JournalManifest.Parse(s_journal.Key, (await _coordinator.ReadAsync(s_journal.Key))!.Value.Span);

    private async Task<string> TextAsync(string key) => Encoding.UTF8.GetString((await _coordinator.ReadAsync(key))!.Value.Span);
}
