using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Time;

namespace Daybook.Core.Tests.Journals;

/// <summary>Side ledgers that an earlier release has left on a server, without a note in the manifest.</summary>
public sealed class LeakTests
{
    private static readonly LedgerPurpose[] s_kinds =
        [LedgerPurpose.RecoveryPoint, LedgerPurpose.Timers, LedgerPurpose.Rewritten, LedgerPurpose.Commands];

    private readonly CountingLedgers _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly ManualTime _time = new();

    [Fact]
    public async Task Owner_after_an_earlier_release_deletes_its_leaks_and_nothing_else()
    {
        var origin = await WriteBookAsync();
        var leaked = await Task.WhenAll(s_kinds.Select(purpose => LeakAsync(origin with { Purpose = purpose })));
        await LeakAsync(origin with { Book = Guid.NewGuid() });
        await LeakAsync(origin with { Epoch = new Epoch(1_000) }); // a later owner is writing it
        await LeakAsync(origin with { Purpose = LedgerPurpose.Plugin, Partition = -1 });
        await ForgetSweepAsync();
        var examined = new TaskCompletionSource();
        _ledgers.BeforeDelete = ledger => leaked.Contains(ledger) ? examined.Task : Task.CompletedTask; // the sweep may start at once

        await using var book = await OpenAsync();
        var before = await AllAsync();
        var (isSound, detail) = (await BookDoctor.FindLeaksAsync(new StoredBook(_ledgers, _coordinator), default))!.Value;
        var swept = SweptAsync(book);
        examined.SetResult();
        await swept;

        Assert.False(isSound);
        Assert.All(leaked, ledger => Assert.Contains($"ledger {ledger} (", detail, StringComparison.Ordinal));
        Assert.Equal(before.Except(leaked), await AllAsync());
        Assert.True((await BookDoctor.FindLeaksAsync(new StoredBook(_ledgers, _coordinator), default))!.Value.IsSound);
        Assert.Equal(5, await book.AmountOf("a"));
    }

    [Fact]
    public async Task Store_is_listed_once_a_week_and_not_at_each_opening()
    {
        var (leaked, listings) = (await LeakAsync(await WriteBookAsync()), _ledgers.Listings);
        await using var book = await OpenAsync();
        _time.Advance(TimeSpan.FromDays(6));
        await book.Send(new Change("a", 1));
        Assert.Equal(listings, _ledgers.Listings);

        _time.Advance(TimeSpan.FromDays(1));
        await SweptAsync(book, step: TimeSpan.FromHours(1));

        Assert.DoesNotContain(leaked, await AllAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Nothing_is_a_leak_while_the_chain_does_not_match_the_store(bool hasLostLink)
    {
        var origin = await WriteBookAsync();
        await (await OpenAsync()).DisposeAsync();
        var rewritten = await LeakAsync(origin with { Purpose = LedgerPurpose.Rewritten });
        Assert.Equal(rewritten, Assert.Single((await SurveyAsync()).Leaked).Id);

        if (hasLostLink)
            await _ledgers.DeleteAsync((await LedgerAudit.ReadManifestsAsync(_coordinator, default)).Single().Value.Ledgers[0].Id, default);
        else
            await LeakAsync(origin with { Purpose = LedgerPurpose.Journal });

        Assert.Empty((await SurveyAsync()).Leaked);

        ValueTask<LeakSurvey> SurveyAsync() => LeakSurvey.RunAsync(_ledgers, _coordinator, origin.Book, _ => default, default);
    }

    private ValueTask<Book> OpenAsync() => Books.Builder(_ledgers, _coordinator, o => o.Partitions = 1).OpenAsync(time: _time);

    /// <returns>The origin of a recovery point of its owner.</returns>
    private async Task<LedgerOrigin> WriteBookAsync()
    {
        await using var book = await OpenAsync();
        await book.Send(new Open("a", 100));
        await book.Send(new Change("a", 5));
        await book.OwnerOf(default).Journal.Side.ReplaceAsync(
            book.OwnerOf(default).Journal.Side.Origin(LedgerPurpose.Timers), writer => writer.CloseAsync(),
            (manifest, ledger) => manifest with { Timers = new(ledger, default) }, default);
        return book.OwnerOf(default).Journal.Side.Origin(LedgerPurpose.RecoveryPoint);
    }

    private async Task<LedgerId> LeakAsync(LedgerOrigin origin)
    {
        await using var writer = await _ledgers.CreateAsync(origin.ToBytes(), default);
        await writer.AppendAsync(new byte[] { 1 });
        return writer.Id;
    }

    /// <summary>An earlier release writes the manifest without the fields that it does not know.</summary>
    private async Task ForgetSweepAsync()
    {
        var record = (await _coordinator.ReadAsync(BookKeys.Manifest(default)))!;
        var manifest = JournalManifest.Parse(record.Key, record.Value.Span) with { Swept = null };
        await _coordinator.UpdateAsync(record.Key, manifest.ToBytes(), record.Version);
    }

    private Task SweptAsync(Book book, TimeSpan? step = null)
    {
        var before = book.OwnerOf(default).Journal.Manifest.Swept;
        return Wait.UntilAsync(
            () =>
            {
                _time.Advance(step ?? TimeSpan.FromSeconds(1));
                return book.OwnerOf(default).Journal.Manifest.Swept != before;
            },
            "the store was swept");
    }

    private async Task<List<LedgerId>> AllAsync() => await _ledgers.ListAsync(default).OrderBy(id => id.Value).ToListAsync();

    private sealed class CountingLedgers() : ForwardingLedgers(new MemoryLedgerStore())
    {
        public int Listings { get; private set; }

        public Func<LedgerId, Task> BeforeDelete { get; set; } = _ => Task.CompletedTask;

        public override async ValueTask DeleteAsync(LedgerId ledger, CancellationToken cancellationToken)
        {
            await BeforeDelete(ledger);
            await base.DeleteAsync(ledger, cancellationToken);
        }

        public override IAsyncEnumerable<LedgerId> ListAsync(CancellationToken cancellationToken)
        {
            Listings++;
            return base.ListAsync(cancellationToken);
        }
    }
}
