using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Journals;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>Events that kill the subscriber's process or hang its loop, and crashes that no event is to blame for.</summary>
public sealed class CrashTests
{
    private const int Events = 60;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Event_that_kills_or_hangs_its_subscribers_is_parked_and_no_other(bool kills) => SharedBook.Run(async shared =>
    {
        await using var processes = new Processes(shared);
        await shared.FillAsync(Events);
        await processes.RestartUntilAsync(IsPoison, kills, () => processes.Handled.Count == Events - 1);
        var parked = Assert.Single(await shared.Owner.Streams.ParkedAsync("mails"));
        Assert.Equal(("log/7", 2), (parked.Stream.Value, parked.Version.Value));
        Assert.Equal("The process ended or the loop hung while it had the event.", parked.Reason);
        Assert.Equal([1, 2, 3, 4, 5], processes.FatalAttempts.TakeLast(5));
        Assert.InRange(processes.FatalAttempts.Count, 7, 8); // one more if progress was saved between the first two
        Assert.All(processes.Handled.Values, attempt => Assert.Equal(1, attempt));
    }, seeds: 3);

    [Fact]
    public void Replayed_event_that_kills_its_subscribers_is_parked_again() => SharedBook.Run(async shared =>
    {
        await using var processes = new Processes(shared);
        await shared.FillAsync(Events);
        await processes.RestartUntilAsync(IsPoison, kills: true, () => processes.Handled.Count == Events - 1);
        await shared.Owner.Streams.ReplayAsync(Assert.Single(await shared.Owner.Streams.ParkedAsync("mails")));
        processes.FatalAttempts.Clear();
        var end = shared.Seconds + 120;
        await processes.RestartUntilAsync(IsPoison, kills: true, () => shared.Seconds > end);
        Assert.Equal([1, 2, 3, 4, 5], processes.FatalAttempts);
        Assert.False(Assert.Single(await shared.Owner.Streams.ParkedAsync("mails")).IsReplaying);
    }, seeds: 2);

    [Fact]
    public void Crashes_at_different_events_park_nothing() => SharedBook.Run(async shared =>
    {
        await using var processes = new Processes(shared);
        await shared.FillAsync(Events);
        var crashedAt = new HashSet<Position>();
        await processes.RestartUntilAsync(next => crashedAt.Count < 12 && crashedAt.Add(next.Recorded.Position), kills: true,
            () => processes.Handled.Count == Events);
        Assert.Equal(12, processes.FatalAttempts.Count);
        Assert.Empty(await shared.Owner.Streams.ParkedAsync("mails"));
    }, seeds: 3);

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Each_event_costs_a_write_only_after_two_crashes_and_until_the_backlog_is_done(int crashes, bool writesEach) =>
        SharedBook.Run(async shared =>
        {
            await using var processes = new Processes(shared);
            await shared.FillAsync(Events);
            await processes.RestartUntilAsync(_ => processes.FatalAttempts.Count < crashes, kills: true,
                () => processes.Handled.Count == Events);
            Assert.Equal(writesEach, processes.Writes >= Events);
            var before = processes.Writes;
            await shared.FillAsync(Events);
            await shared.UntilAsync(() => processes.Handled.Count == 2 * Events, "the new events were handled");
            Assert.InRange(processes.Writes - before, 0, 3);
        }, seeds: 2);

    [Fact]
    public void Suspect_event_waits_until_its_attempt_is_recorded() => SharedBook.Run(async shared =>
    {
        await using var processes = new Processes(shared);
        await shared.FillAsync(Events);
        await processes.RestartUntilAsync(_ => processes.FatalAttempts.Count < 2 || Interrupt(), kills: true,
            () => processes.Handled.Count > 0);
        await shared.WaitAsync(5);
        Assert.Single(processes.Handled);
        processes.Records.BeforeUpdate = _ => Task.CompletedTask;
        await shared.UntilAsync(() => processes.Handled.Count == Events, "every event was handled");
        Assert.All(processes.Handled.Values, attempt => Assert.Equal(1, attempt));

        bool Interrupt()
        {
            if (processes.Handled.Count == 0)
                processes.Records.BeforeUpdate = _ => throw new DaybookException(ErrorCode.Unavailable, "The coordinator is down.");
            return false;
        }
    }, seeds: 2);

    [Fact]
    public void Record_without_crashes_keeps_its_bytes_and_gets_them_back_after_progress()
    {
        const string head = """{"filter":"all","position":"00112233445566778899aabbccddeeff-""";
        const string stored = head + """4-7","members":[{"id":"a","beat":1,"partitions":[1]}],"parked":[]}""";
        var state = SubscriptionState.Parse(new CoordinationRecord("subscriptions/mails", Encoding.UTF8.GetBytes(stored), 1));
        Assert.Equal(stored, Encoding.UTF8.GetString(state.ToBytes()));
        var crashed = state.Crashed(state.Members[0]);
        Assert.Equal(head + """4-7","members":[],"parked":[],"crashes":"01"}""", Encoding.UTF8.GetString(crashed.ToBytes()));
        var passed = crashed.Passed([KeyValuePair.Create(new PartitionId(1), new ReadPlace(new JournalOffset(8)))]);
        Assert.Equal(head + """4-8","members":[],"parked":[]}""", Encoding.UTF8.GetString(passed.ToBytes()));
    }

    private static bool IsPoison(DeliveredEvent next) => next.Recorded is { Stream.Value: "log/7", Version.Value: 2 };

    /// <summary>Runs one subscriber at a time, each in a new process, as a supervisor that restarts a service does.</summary>
    private sealed class Processes(SharedBook shared) : IAsyncDisposable
    {
        private readonly List<(Book Book, Mailer Mailer, TaskCompletionSource End)> _started = [];
        private bool _isRunning;

        /// <summary>The attempt at which each event was handled last.</summary>
        public Dictionary<Position, int> Handled { get; } = [];

        public List<int> FatalAttempts { get; } = [];

        /// <summary>The latest process's way to the coordinator.</summary>
        public InterruptedCoordinator Records { get; private set; } = null!;

        /// <summary>How many records the latest process has written.</summary>
        public int Writes { get; private set; }

        public async Task RestartUntilAsync(Func<DeliveredEvent, bool> isFatal, bool kills, Func<bool> isDone)
        {
            while (!isDone())
            {
                Assert.True(_started.Count < 20, "The subscribers keep dying.");
                if (!_isRunning)
                    Start(isFatal, kills);
                await shared.UntilAsync(() => !_isRunning || isDone(), "the subscriber died or is done");
                if (!_isRunning && !kills)
                    await shared.WaitAsync(300); // until the hanging one stops renewing its membership
            }
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var (book, mailer, end) in _started)
            {
                var stopped = mailer.StopAsync();
                end.SetResult();
                await stopped;
                await book.DisposeAsync();
            }
        }

        private void Start(Func<DeliveredEvent, bool> isFatal, bool kills)
        {
            var (book, records) = shared.StandBy();
            var end = new TaskCompletionSource();
            (Records, Writes, _isRunning) = (records, 0, true);
            records.AfterUpdate = _ => Task.FromResult(Writes++);
            _started.Add((book, new Mailer(book, next =>
            {
                if (!isFatal(next))
                    return Task.FromResult(Handled[next.Recorded.Position] = next.Attempt);
                FatalAttempts.Add(next.Attempt);
                _isRunning = false;
                if (kills)
                    records.BeforeUpdate = _ => throw new DaybookException(ErrorCode.Unavailable, "The process is dead.");
                return end.Task;
            }), end));
        }
    }
}
