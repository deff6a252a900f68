using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// Reads accounts, sensors and alarms as of earlier times, and compares them with a scan of the <see cref="History"/>. A read may fail only
/// if its stream has lost events, and even then not for the present, or because of a re-partitioning.
/// </summary>
internal sealed class AsOfAudit(Life life)
{
    public const string Subject = "as-of read";

    private const string Deleted = nameof(ErrorCode.Truncated);
    private const int StreamsInStep = 5;

    private static readonly string[] s_categories = ["account", "sensor", "alarm"];

    private readonly Dictionary<int, List<(string Stream, DateTimeOffset Time)>> _answeredIn = [];

    /// <summary>The time that the book is asked for. A seeded fault replaces it.</summary>
    public Func<DateTimeOffset, DateTimeOffset> Asked { get; set; } = time => time;

    public async Task CompareAsync(Inspection inspection, IReadOnlyList<FeedBatch> kept)
    {
        var (random, now) = (new Random(life.Begun), life.Deployment.Calendar.GetUtcNow());
        var left = History.EventsIn(kept).CountBy(each => each.Stream.Value).ToDictionary();
        var streams = await KnownAsync();
        var earlier = life.Current?.Operation == Operation.Repartition ? _answeredIn[life.Begun - 1] : [];
        var reads = streams.Keys.OrderBy(stream => (left.GetValueOrDefault(stream) == streams[stream].Count, random.Next()))
            .Take(StreamsInStep).SelectMany(stream => TimesFor(streams[stream], now, random).Select(time => (Stream: stream, Time: time)));
        var answered = _answeredIn[life.Begun] = [];
        foreach (var (stream, time) in reads.Union(earlier.Where(each => streams.ContainsKey(each.Stream))))
        {
            var mustAnswer = earlier.Contains((stream, time)) || (time == now && streams[stream].TrueForAll(each => each.Time <= now));
            if (await CompareAsync([stream], time, mustAnswer) && !stream.StartsWith("sensor/", StringComparison.Ordinal))
                answered.Add((stream, time)); // readings may expire at any moment
        }
        if (streams.Keys.Where(stream => stream.StartsWith("account/", StringComparison.Ordinal)).ToArray() is [_, _, ..] accounts)
            await CompareAsync(accounts, TimesFor(streams[random.GetItems(accounts, 1)[0]], now, random)[0], mustAnswer: false);

        async Task<bool> CompareAsync(string[] names, DateTimeOffset time, bool mustAnswer)
        {
            var (expected, found) = (Scan([.. names.Select(name => streams[name])], time, now), await ReadAsync(names, Asked(time)));
            if (found != Deleted || mustAnswer || names.All(name => left.GetValueOrDefault(name) == streams[name].Count))
                inspection.Expect(Subject, $"of {string.Join(", ", names)} at {time:O}", expected, found);
            return found != Deleted;
        }
    }

    /// <summary>The time of an event, just before another, the time of the last, long before the first, and the present.</summary>
    private static DateTimeOffset[] TimesFor(List<SeenEvent> events, DateTimeOffset now, Random random) =>
    [
        events[random.Next(events.Count)].Time, events[random.Next(events.Count)].Time.AddMicroseconds(-1), events[^1].Time,
        events[0].Time.AddYears(-1), now,
    ];

    /// <summary>The rule of docs/build/as-of.md.</summary>
    private static string Scan(List<SeenEvent>[] streams, DateTimeOffset time, DateTimeOffset now)
    {
        var (last, horizon) = (time.Nanosecond == 0 ? time.AddTicks(9) : time, (time > now ? time : now).AddMinutes(1));
        var counted = Array.ConvertAll(streams, events => events[..(events.TakeWhile(each => each.Time <= last || each.Time > horizon)
            .ToList().FindLastIndex(each => each.Time <= last) + 1)]);
        for (var before = -1; before != counted.Sum(events => events.Count);)
        {
            before = counted.Sum(events => events.Count);
            var dropped = streams.SelectMany((events, i) => events.Skip(counted[i].Count)).Select(each => each.Command).ToHashSet();
            counted = Array.ConvertAll(counted, events => events.TakeWhile(each => !dropped.Contains(each.Command)).ToList());
        }
        return string.Join(", ", counted.Select(events => $"{events.Sum(each => each.Amount)} at version {events.Count}"));
    }

    /// <summary>The streams of which every event was seen. A step may write events and delete them.</summary>
    private async Task<Dictionary<string, List<SeenEvent>>> KnownAsync()
    {
        var known = new Dictionary<string, List<SeenEvent>>();
        foreach (var category in s_categories)
        {
            await foreach (var listed in life.Deployment.Book.Streams.StreamsAsync(category))
            {
                var seen = life.Expected.History.Streams.GetValueOrDefault(listed.Stream.Value)?.Values.ToList() ?? [];
                if (seen.Count == listed.Version.Value)
                    known[listed.Stream.Value] = seen;
            }
        }
        return known;
    }

    private async Task<string> ReadAsync(string[] streams, DateTimeOffset time)
    {
        try
        {
            return await (streams[0].Split('/')[0] switch
            {
                "account" => ReadAsync<Account>(state => state.Balance),
                "alarm" => ReadAsync<Alarm>(state => state.Rings),
                _ => life.Expected.Release < 2 ? ReadAsync<FirstSensor>(state => state.Sum) : ReadAsync<SecondSensor>(state => state.Sum),
            });
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return Deleted;
        }

        async Task<string> ReadAsync<TState>(Func<TState, int> amount)
            where TState : class
        {
            var states = await Scope.Of(new StreamId(streams[0])).In(life.Deployment.Book)
                .ReadTogetherAsOfAsync<TState>(Array.ConvertAll(streams, stream => stream.Split('/')[^1]), time);
            return string.Join(", ", states.Select(each => $"{(each.State is { } state ? amount(state) : 0)} at version {each.Version}"));
        }
    }
}
