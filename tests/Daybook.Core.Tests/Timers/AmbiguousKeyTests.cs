using Daybook.Core.Features;
using Daybook.Core.Partition;
using Way = Daybook.Core.Tests.Timers.Rentals.Way;

namespace Daybook.Core.Tests.Timers;

/// <summary>Timers whose key means two aggregates. Before a book links the two, its timers are stored as 0.5.0 stored them.</summary>
public sealed class AmbiguousKeyTests
{
    private static readonly Way[] s_ambiguous = [Way.AfterRental, Way.AfterDeposit, Way.ByKey];
    private static readonly Way[] s_named = [Way.OnRental, Way.OnDeposit];

    [Fact]
    public void Ambiguous_key_fails_its_command() => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, 4);
        object[] refused = [.. s_ambiguous.Select(way => new Rentals.Both("k", way, "a")), new Rentals.TwoKeys("k", "k", Way.ByKey, null)];
        foreach (var command in refused)
        {
            var error = await Assert.ThrowsAsync<DaybookException>(() => book.SendAsync(command));
            Assert.Equal(ErrorCode.HandlerFailed, error.Code);
            Assert.Contains("On<Rental>(key) or On<Deposit>(key)", error.Message, StringComparison.Ordinal);
        }
        await book.SendAsync(new Rentals.Both("k", Way.OnRental, "b"));
        await book.SendAsync(new Rentals.TwoKeys("k", "k", Way.AfterDeposit, "c"));

        Assert.Equal("bc", await RingsAsync(book));
    });

    [Theory, InlineData(1, null, null), InlineData(4, "b", null), InlineData(4, null, "north")]
    public void Older_timer_is_ended_through_either_aggregate_after_the_read_models_are_lost(int parts, string? ring, string? tenant) =>
        SimulatedBook.Run(async book =>
        {
            var cases = s_named.SelectMany(_ => s_named, (set, end) => (Key: $"{set}{end}", Set: set, End: end)).ToList();
            await OpenAsync(book, parts);
            foreach (var each in cases)
                await Scope().SendAsync(new Rentals.Both(each.Key, each.Set, "a"), CommandId.From("set", each.Key));
            await LinkAsync(book, parts);
            foreach (var each in cases)
                await Scope().SendAsync(new Rentals.Both(each.Key, each.End, ring), CommandId.From("end", each.Key));

            await book.WaitAsync(70);
            foreach (var each in cases)
                Assert.Equal((each.Key, ring ?? ""), (each.Key, (await Scope().ReadAsync<Rentals.Rental>(each.Key)).State!.Rings));

            IDaybook Scope() => tenant is null ? book.Book : book.Book.ForTenant(tenant);
        });

    [Fact]
    public void Replacement_of_an_older_timer_stays_within_reach_of_its_first_holder() => Expect("", "which is cancelled",
        [new Rentals.DepositOnly("k", "a")], new Rentals.Both("k", Way.OnRental, "b"), new Rentals.DepositOnly("k", null));

    [Fact]
    public void Of_two_older_timers_only_the_named_one_is_cancelled() => Expect("a", "which is kept",
        [new Rentals.RentalOnly("k", "a"), new Rentals.DepositOnly("k", "b")], new Rentals.Both("k", Way.OnDeposit, null));

    [Fact]
    public void Older_timer_is_not_reached_by_a_handler_that_takes_only_the_other_aggregate() =>
        Expect("a", null, [new Rentals.DepositOnly("k", "a")], new Rentals.RentalOnly("k", null));

    [Fact]
    public void Older_timer_is_not_reached_by_keys_that_are_equal_by_coincidence() =>
        Expect("a", null, [new Rentals.DepositOnly("k", "a")], new Rentals.TwoKeys("k", "k", Way.AfterRental, null));

    [Fact]
    public void New_timer_is_not_reached_through_the_other_aggregate() => Expect("a", null, [],
        new Rentals.Both("k", Way.OnDeposit, "a"), new Rentals.Both("k", Way.OnRental, null), new Rentals.RentalOnly("k", null));

    [Fact]
    public void Two_timers_of_one_decision_stay_separate() => Expect("a", null, [],
        new Rentals.Both("k", Way.OnEach, "a"), new Rentals.Both("k", Way.OnRental, null), new Rentals.Both("k", Way.OnRental, null));

    [Theory, InlineData(1), InlineData(4)]
    public void Concurrent_replacements_of_an_older_timer_leave_one(int partitions) => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, partitions);
        await book.SendAsync(new Rentals.Both("k", Way.OnDeposit, "a"));
        await LinkAsync(book, partitions);

        await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => book.SendAsync(new Rentals.Both("k", Way.OnRental, "b"))));

        Assert.Equal("b", await RingsAsync(book));
    });

    [Fact]
    public void Candidates_are_recorded_with_the_timer_and_not_sent_with_its_command() => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, 4);
        await book.SendAsync(new Rentals.RentalOnly("k", "a"));
        await LinkAsync(book, 4);
        await book.SendAsync(new Rentals.Both("k", Way.OnDeposit, "b"));
        await book.WaitAsync(70);

        var events = await book.Book.Streams.ReadAsync(new StreamId("rental/k")).ToListAsync();
        Assert.Equal("2338c7497c13856eaca6a3af41d71e6a 770b05136fab83f0b29a032e269cc60f",
            events[1].Metadata.Headers![CandidatesHeader.Name]);
        Assert.Null(events[2].Metadata.Headers);
    });

    [Theory, InlineData(false, ""), InlineData(true, "a")]
    public void Older_timer_is_reached_until_its_end_is_accepted(bool accepts, string rings) => SimulatedBook.Run(async book =>
    {
        const string Id = "315e3fb58de5";
        await OpenAsync(book, 4);
        await book.SendAsync(new Rentals.Both("k", Way.OnDeposit, "a"));
        await RecordPairAsync(book, 4);
        await book.OpenAsync(builder => Register(builder).AcceptShape(accepts ? "deposit+rental" : "other", Id), 4);
        await book.SendAsync(new Rentals.Both("k", Way.OnRental, null));

        Assert.Equal(rings, await RingsAsync(book));
        Assert.Equal(!accepts, book.Logged("Information", $"AcceptShape(\"deposit+rental\", \"{Id}\")") > 0);
    });

    private static void Expect(string rings, string? warning, object[] older, params object[] commands) => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, 4);
        foreach (var command in older)
            await book.SendAsync(command);
        await LinkAsync(book, 4);
        foreach (var command in commands)
            await book.SendAsync(command);

        Assert.Equal(rings, await RingsAsync(book));
        Assert.Equal(warning is not null, book.Logged("Warning", warning ?? "has a timer of that name") > 0);
    });

    private static async Task<string> RingsAsync(SimulatedBook book)
    {
        await book.WaitAsync(70);
        return (await book.Book.ReadAsync<Rentals.Rental>("k")).State!.Rings;
    }

    private static async Task LinkAsync(SimulatedBook book, int partitions)
    {
        await RecordPairAsync(book, partitions);
        await OpenAsync(book, partitions);
    }

    /// <summary>Records the pair as the migration does.</summary>
    private static Task RecordPairAsync(SimulatedBook book, int partitions)
    {
        var pairs = TimerTwins.ShapesOf(Register(new DaybookBuilder()).BuildModel());
        return book.OpenAsync(builder => Register(builder).Register(model => model.HostKeys.AddRange(pairs)), partitions);
    }

    private static Task OpenAsync(SimulatedBook book, int partitions) => book.OpenAsync(builder => Register(builder), partitions);

    private static DaybookBuilder Register(DaybookBuilder builder) =>
        builder.AddHandlers(typeof(Rentals.Singles)).AddHandlers(typeof(Rentals.Pairs)).AddTimers();
}
