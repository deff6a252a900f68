using Daybook.Releases.Accounts;
using Daybook.Releases.Features;

namespace Daybook.Releases.Tests.Support;

/// <summary>What holds for a sample wherever its read models are.</summary>
internal static class SampleAssert
{
    /// <summary>A clock that starts a minute after the pending timers are due.</summary>
    public static TimeProvider AfterDue { get; } = new LaterTime(FeaturesSample.Due.AddMinutes(1) - DateTimeOffset.UtcNow);

    /// <summary>The book reads as its release recorded, retries have no effect, and a new command survives a restart.</summary>
    public static async Task IsWholeAsync(Sample sample)
    {
        string[] continued;
        string outcome;
        await using (var book = await sample.OpenAsync())
        {
            Same(sample.Recorded, await sample.DescribeAsync(book));
            var end = await book.Streams.HeadAsync();
            Same(sample.RecordedRetries, await sample.RetryAsync(book));
            Assert.Empty(await book.Streams.ReadAllAsync(end).ToListAsync()); // the journal itself may grow by replaced snapshots

            outcome = sample.Next.Describe(Assert.IsType<Outcome.Accepted>(await sample.Next.SendAsync(book)));
            continued = await sample.DescribeAsync(book);
            Assert.NotEqual(sample.Recorded, continued);
        }
        await using var reopened = await sample.OpenAsync();
        Assert.Equal(outcome, sample.Next.Describe(await sample.Next.SendAsync(reopened)));
        Same(continued, await sample.DescribeAsync(reopened));
    }

    /// <summary>The reaction goes on where it was parked: every mail is sent once, and every fee is charged once.</summary>
    public static async Task ReactionContinuesAsync(AccountsSample sample)
    {
        var sentBefore = sample.Mails.Sent.Count;
        sample.Mails.IsFixed = true;
        await using var book = await sample.OpenAsync();
        var wanted = await book.Streams.ReadAllAsync().Where(e => e.Deserialize() is Moved { Memo: Mails.Ordinary or Mails.Failing })
            .Select(e => $"{e.Recorded.Stream.Value} {e.Recorded.Version.Value}").ToListAsync();
        await Wait.UntilAsync(() => !wanted.Except(sample.Mails.Sent).Any(), "every mail was sent");
        await book.SettleAsync();

        Assert.Equal(wanted.Count - 2, sentBefore);
        Assert.Equal(wanted.Order(StringComparer.Ordinal), sample.Mails.Sent.Order(StringComparer.Ordinal));
        Assert.Equal(1000 + wanted.Count, (await book.ReadAsync<Account>(Mails.FeeAccount)).State!.Balance);
    }

    /// <summary>The read model is used as it is: no event is projected again, not even the one that was skipped.</summary>
    public static async Task ReadModelContinuesAsync(AccountsSample sample)
    {
        sample.Balances.Fails = true;
        await using var book = await sample.OpenAsync();
        Assert.Equal(0, sample.Balances.Applied);
        Assert.NotNull(await book.ReadModel<Balance>().GetAsync("account/a3"));
    }

    /// <summary>The pending timer fires once, also across a restart; the one that has fired and the cancelled one do not.</summary>
    public static async Task TimersFireOnceAsync(Sample sample)
    {
        foreach (var probe in (string[])["first probe", "second probe"])
        {
            await using var book = await sample.OpenAsync(AfterDue);
            await book.SendAsync(new Hold(probe, FeaturesSample.Due.AddSeconds(1)), new CommandId(Guid.NewGuid()));
            await Wait.UntilAsync(async () => await ExpiriesAsync(book, "pending") > 0 && await ExpiriesAsync(book, probe) > 0,
                "the timers fired");
            await book.SettleAsync();
            Assert.Equal((1, 1, 0),
                (await ExpiriesAsync(book, "pending"), await ExpiriesAsync(book, "fired"), await ExpiriesAsync(book, "bought")));
        }
    }

    /// <summary>Fails with the lines that differ, in full.</summary>
    public static void Same(IReadOnlyList<string> expected, IReadOnlyList<string> actual)
    {
        var differences = expected.Except(actual).Select(line => $"- {line}").Concat(actual.Except(expected).Select(line => $"+ {line}"));
        Assert.True(expected.SequenceEqual(actual), $"Lines differ, or their order does:\n{string.Join('\n', differences)}");
    }

    private static async Task<int> ExpiriesAsync(Book book, string seat) => (await book.ReadAsync<Seat>(seat)).State!.Expiries;

    public sealed class LaterTime(TimeSpan by) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + by;
    }
}
