using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Core.Tests.Expiry;

/// <summary>What one owner records about the ledgers that it has read, and what the next one makes of it.</summary>
public sealed class ExpiryScheduleTests
{
    private static readonly DateTimeOffset s_now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly MemoryCoordinator _records = new();

    private readonly JournalLedger[] _ledgers =
        [.. Enumerable.Range(0, 20_001).Select(i => new JournalLedger(new LedgerId(i), new JournalOffset(i * 10L)))];

    [Theory]
    [InlineData(0)]
    [InlineData(10_005)]
    public async Task Long_chain_fits_the_record_and_no_ledger_becomes_due_later(int truncated)
    {
        await WriteAsync();

        var next = await LoadAsync(_ledgers[truncated..], "policies", s_now);

        Assert.All(_ledgers[truncated..^1], link => Assert.InRange(next.Of(link.Id).Due, DueOf(link).AddHours(-64), DueOf(link)));
        Assert.Equal(default, next.Of(_ledgers[^1].Id));
    }

    [Theory]
    [InlineData("other policies", 0)]
    [InlineData("policies", -1)]
    public async Task Record_for_other_policies_or_from_the_future_is_ignored(string policies, int days)
    {
        await WriteAsync();

        var next = await LoadAsync(_ledgers, policies, s_now.AddDays(days));

        Assert.All(_ledgers, link => Assert.Equal(default, next.Of(link.Id)));
    }

    [Fact]
    public async Task Shorter_policy_takes_effect_after_a_restart()
    {
        await using var book = new MeteredBook();
        await book.OpenAsync();
        await book.FillAsync(2);
        await book.RollAsync();
        await book.ExpireAsync();
        book.Time.Advance(TimeSpan.FromDays(2));
        book.Policies = policies => policies.Category<Meter>(Retention.For(TimeSpan.FromDays(1)));

        await book.OpenAsync();
        await book.ExpireAsync();

        Assert.Equal(0, await book.CountAsync("meter/m1"));
    }

    [Fact]
    public async Task Small_windows_choose_the_same_groups_as_one()
    {
        await using var book = new MeteredBook();
        await book.OpenAsync();
        await book.FillAsync(10);
        var (owner, widest) = (book.Book.OwnerOf(default), 0);

        var (whole, windows) = (await ChooseAsync(int.MaxValue), await ChooseAsync(1));

        Assert.Equal(whole, windows);
        Assert.InRange(whole.Count, 1, widest * 5);

        async Task<List<int>> ChooseAsync(int window)
        {
            var groups = new ExpiringGroups(_ => true, static (in JournalRecord _, ReadOnlySpan<char> _, EventGroup _) => false, Release)
            {
                WindowGroups = window,
            };
            await groups.ChooseAsync(owner.Journal.ReadAsync(new JournalOffset(0), owner.Feed.Head, default), _ => default, default);
            return [.. Enumerable.Range(0, 1000).Where(number => groups.Contains(number))];
        }

        ValueTask<IReadOnlyDictionary<string, long>> Release(IReadOnlyDictionary<string, long> streams, CancellationToken _)
        {
            widest = Math.Max(widest, streams.Count);
            return new(streams.ToDictionary(each => each.Key, each => Math.Min(each.Value, 5)));
        }
    }

    private static DateTimeOffset DueOf(JournalLedger link) =>
        link.Id.Value < 10_000 ? DateTimeOffset.MaxValue : s_now.AddHours(link.Id.Value);

    private async Task WriteAsync()
    {
        var schedule = new ExpirySchedule(_records, default, "policies");
        foreach (var link in _ledgers[..^1])
            schedule.Note(link.Id, new LedgerLook(DueOf(link), new LedgerTimes(s_now, s_now)), s_now);
        await schedule.SaveAsync(_ledgers, default);
    }

    private async Task<ExpirySchedule> LoadAsync(JournalLedger[] ledgers, string policies, DateTimeOffset now)
    {
        var schedule = new ExpirySchedule(_records, default, policies);
        await schedule.LoadAsync(ledgers, now, default);
        return schedule;
    }
}
