using Daybook.Core.Tests.Reading;
using Daybook.Servers;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>What becomes of events that a subscriber refuses.</summary>
[Slow]
public sealed class ParkingTests
{
    private static readonly StreamId s_bad = new("log/7");

    [Fact]
    public void Refused_event_comes_again_after_pauses_and_is_parked_after_the_fifth_time() => SharedBook.Run(async shared =>
    {
        var (attempts, others) = (new List<(int Attempt, double At)>(), 0);
        var mailer = new Mailer(shared.Owner, next =>
        {
            if (next.Recorded.Stream == s_bad && next.Recorded.Version.Value == 1)
            {
                attempts.Add((next.Attempt, shared.Seconds));
                next.Nack("The server says no.");
            }
            else
            {
                others++;
            }
            return Task.CompletedTask;
        });
        await shared.FillAsync(100);
        await shared.UntilAsync(() => attempts.Count == 1, "it was refused");
        await shared.WaitAsync(0.5);
        var before = others;
        await shared.UntilAsync(() => attempts.Count == 4, "it was refused four times");
        Assert.Equal(before, others); // all later events wait
        await shared.UntilAsync(() => others == 99, "the later events came");
        Assert.Equal([1, 2, 3, 4, 5], attempts.Select(attempt => attempt.Attempt));
        Assert.Equal([1, 2, 4, 8], attempts.Skip(1).Zip(attempts, (later, earlier) => Math.Round(later.At - earlier.At)));
        var parked = Assert.Single(await shared.Owner.Streams.ParkedAsync("mails"));
        Assert.Equal(("mails", s_bad, 1, "The server says no.", false),
            (parked.Subscription, parked.Stream, parked.Version.Value, parked.Reason, parked.IsReplaying));
        var found = await shared.Owner.Streams.ReadAsync(parked.Stream, parked.Version).FirstAsync();
        Assert.Equal(found.Position, parked.Position);
        await mailer.StopAsync();
    });

    [Fact]
    public void Replayed_event_stays_parked_until_it_is_acknowledged() => SharedBook.Run(async shared =>
    {
        var (reason, given) = ("first", new List<int>());
        var mailer = new Mailer(shared.Owner, next =>
        {
            if (next.Recorded.Stream == s_bad)
            {
                given.Add((int)next.Recorded.Version.Value);
                if (reason is not null)
                    next.Park(reason);
            }
            return Task.CompletedTask;
        });
        await shared.FillAsync(60);
        await shared.UntilAsync(() => mailer.Count == 60, "all were handled");
        await shared.WaitAsync(1);
        Assert.Equal("1, 2, 3", await VersionsAsync(shared));
        reason = "second";
        await shared.Owner.Streams.ReplayAsync((await shared.Owner.Streams.ParkedAsync("mails"))[0]);
        Assert.True((await shared.Owner.Streams.ParkedAsync("mails")).Single(parked => parked.Version.Value == 1).IsReplaying);
        await shared.UntilAsync(() => given.Count == 4, "it came again", seconds: 3);
        await shared.WaitAsync(1);
        Assert.Contains(await shared.Owner.Streams.ParkedAsync("mails"),
            parked => parked is { Version.Value: 1, Reason: "second", IsReplaying: false });
        reason = null;
        foreach (var parked in await shared.Owner.Streams.ParkedAsync("mails"))
        {
            if (parked.Version.Value == 3)
                await shared.Owner.Streams.DropAsync(parked);
            else
                await shared.Owner.Streams.ReplayAsync(parked);
        }
        await shared.UntilAsync(() => given.Count == 6, "both came again", seconds: 3);
        await shared.WaitAsync(5);
        Assert.Equal("", await VersionsAsync(shared));
        Assert.Equal([1, 1, 1, 2, 2, 3], given.Order());
        await mailer.StopAsync();
    });

    [Fact]
    public void Partition_waits_while_there_is_no_room_to_park() => SharedBook.Run(async shared =>
    {
        const int Events = 1200;
        var (isBroken, seen) = (true, new HashSet<Position>());
        var mailer = new Mailer(shared.Owner, next =>
        {
            if (isBroken)
                next.Park(new string('ä', 1000));
            else
                seen.Add(next.Recorded.Position);
            return Task.CompletedTask;
        });
        await shared.FillAsync(Events);
        await shared.WaitAsync(300);
        var parked = await shared.Owner.Streams.ParkedAsync("mails");
        Assert.InRange(parked.Count, 1030, 1100);
        Assert.All(parked, one => Assert.Equal(200, one.Reason.Length));
        isBroken = false;
        await shared.UntilAsync(() => seen.Count == Events - parked.Count, "the others were handled");
        foreach (var one in parked)
            await shared.Owner.Streams.ReplayAsync(one);
        await shared.UntilAsync(() => seen.Count == Events, "all were handled");
        await mailer.StopAsync();
    }, seeds: 1);

    [Fact]
    public async Task Parked_event_is_replayed_after_it_was_truncated()
    {
        var (bed, given) = (new ReadingBed(), new List<RecordedEvent>());
        await using var book = await bed.OpenAsync();
        await ReadingBed.AppendAsync(book, "log/7");
        var mailer = new Mailer(book, next =>
        {
            if (next.Recorded.Stream == s_bad)
                given.Add(next.Recorded);
            if (next.Recorded.Stream == s_bad && given.Count == 1)
                next.Park("Not this one.");
            return Task.CompletedTask;
        });
        // it ends when events are truncated that it has not seen
        await ReadingBed.TruncateAsync(book, added => Wait.UntilAsync(() => mailer.Count == 1 + added, "the subscriber has caught up"));
        var parked = Assert.Single(await book.Streams.ParkedAsync("mails"));
        await book.Streams.ReplayAsync(parked);
        await Wait.UntilAsync(async () => (await book.Streams.ParkedAsync("mails")).Count == 0, "the event was replayed");
        await mailer.StopAsync();
        Assert.Equal(2, given.Count);
        Assert.Equal((given[0].Position, given[0].Type), (given[1].Position, given[1].Type));
        Assert.Equal(given[0].Data.ToArray(), given[1].Data.ToArray());
    }

    [Fact]
    public void Reason_with_half_a_surrogate_pair_is_an_error_and_a_long_one_is_cut_between_characters() => SharedBook.Run(async shared =>
    {
        var codes = new List<ErrorCode>();
        var mailer = new Mailer(shared.Owner, next =>
        {
            codes.Add(Assert.Throws<DaybookException>(() => next.Nack("a\ud83d")).Code);
            codes.Add(Assert.Throws<DaybookException>(() => next.Park("\ude00a")).Code);
            next.Park($"{new string('a', 199)}\U0001F600");
            return Task.CompletedTask;
        });
        await shared.FillAsync(1);
        await shared.WaitAsync(5);
        Assert.Equal([ErrorCode.InvalidArgument, ErrorCode.InvalidArgument], codes);
        Assert.Equal(new string('a', 199), Assert.Single(await shared.Owner.Streams.ParkedAsync("mails")).Reason);
        await mailer.StopAsync();
    }, seeds: 1);

    private static async Task<string> VersionsAsync(SharedBook shared) =>
        string.Join(", ", (await shared.Owner.Streams.ParkedAsync("mails")).Where(parked => parked.Stream == s_bad)
            .Select(parked => parked.Version.Value).Order());
}
