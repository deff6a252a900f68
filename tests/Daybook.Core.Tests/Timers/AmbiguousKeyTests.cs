using Daybook.Core.Partition;
using Daybook.Testing.Scenarios;
using Way = Daybook.Core.Tests.Timers.Rentals.Way;

namespace Daybook.Core.Tests.Timers;

/// <summary>Timers whose key means two aggregates.</summary>
public sealed class AmbiguousKeyTests
{
    private static readonly Way[] s_ambiguous = [Way.AfterRental, Way.AfterDeposit, Way.ByKey];

    private static readonly Func<string, string?, object>[] s_ways =
    [
        (key, ring) => new Rentals.RentalOnly(key, ring),
        (key, ring) => new Rentals.DepositOnly(key, ring),
        .. s_ambiguous.Append(Way.OnRental).Append(Way.OnDeposit)
            .Select(way => (Func<string, string?, object>)((key, ring) => new Rentals.Both(key, way, ring))),
    ];

    [Theory, InlineData(1, null, null), InlineData(4, "b", null), InlineData(4, null, "north")]
    public void Timer_is_ended_through_any_candidate_after_the_read_models_are_lost(int partitions, string? ring, string? tenant) =>
        SimulatedBook.Run(async book =>
        {
            var cases = s_ambiguous.SelectMany(way => s_ways.Select((end, index) => (Key: $"{way}{index}", Set: way, End: end))).ToList();
            await OpenAsync(book, partitions);
            foreach (var each in cases)
                await Scope().SendAsync(new Rentals.Both(each.Key, each.Set, "a"), CommandId.From("set", each.Key));
            await OpenAsync(book, partitions);
            foreach (var each in cases)
                await Scope().SendAsync(each.End(each.Key, ring), CommandId.From("end", each.Key));

            await book.WaitAsync(70);
            foreach (var each in cases)
                Assert.Equal((each.Key, ring ?? ""), (each.Key, (await Scope().ReadAsync<Rentals.Rental>(each.Key)).State!.Rings));

            IDaybook Scope() => tenant is null ? book.Book : book.Book.ForTenant(tenant);
        });

    [Fact]
    public void Ambiguous_key_reaches_the_only_timer() =>
        Expect("", "which is cancelled", new Rentals.RentalOnly("k", "a"), new Rentals.Both("k", Way.AfterDeposit, null));

    [Fact]
    public void Of_two_timers_the_previous_event_selects_one() => Expect("a", "which is kept",
        new Rentals.RentalOnly("k", "a"), new Rentals.DepositOnly("k", "b"), new Rentals.Both("k", Way.AfterDeposit, null));

    [Fact]
    public void Two_timers_of_one_decision_stay_separate() => Expect("a", "which is kept",
        new Rentals.Both("k", Way.AfterEach, "a"), new Rentals.RentalOnly("k", null), new Rentals.RentalOnly("k", null));

    [Fact]
    public void Timer_that_names_its_state_is_not_reached_through_the_other() =>
        Expect("a", null, new Rentals.Both("k", Way.OnDeposit, "a"), new Rentals.RentalOnly("k", null));

    [Fact]
    public void Keys_that_are_equal_by_coincidence_keep_the_meaning_of_both_releases() =>
        Expect("a", null, new Rentals.DepositOnly("k", "a"), new Rentals.TwoKeys("k", "k", Way.AfterRental, null));

    [Theory, InlineData(1), InlineData(4)]
    public void Concurrent_replacements_leave_one_timer(int partitions) => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, partitions);
        await book.SendAsync(new Rentals.Both("k", Way.ByKey, "a"));

        await Task.WhenAll(Enumerable.Range(0, 30).Select(n => book.SendAsync(new Rentals.Both("k", s_ambiguous[n % 3], "b"))));

        await book.WaitAsync(70);
        Assert.Equal("b", (await book.Book.ReadAsync<Rentals.Rental>("k")).State!.Rings);
    });

    [Fact]
    public void Candidates_are_recorded_with_the_timer_and_not_sent_with_its_command() => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, 4);
        await book.SendAsync(new Rentals.Both("k", Way.AfterDeposit, "a"));
        await book.WaitAsync(70);

        var events = await book.Book.Streams.ReadAsync(new StreamId("rental/k")).ToListAsync();
        Assert.Equal("770b05136fab83f0b29a032e269cc60f", events[0].Metadata.Headers![CandidatesHeader.Name]);
        Assert.Null(events[1].Metadata.Headers);
        Assert.Equal(1, book.Logged("Warning", "takes Rental and Deposit under one key"));
    });

    [Fact]
    public void Edition_refuses_an_ambiguous_key() => SimulatedBook.Run(async book =>
    {
        await book.OpenAsync(builder => builder.AddHandlers(typeof(Rentals.Singles)).AddHandlers(typeof(Rentals.Declared)).AddTimers());
        object[] refused = [.. s_ambiguous.Select(way => new Rentals.Both("k", way, "a")), new Rentals.TwoKeys("k", "k", Way.ByKey, null)];
        foreach (var command in refused)
        {
            var error = await Assert.ThrowsAsync<DaybookException>(() => book.SendAsync(command));
            Assert.Equal(ErrorCode.HandlerFailed, error.Code);
            Assert.Contains("On<Rental>(key) or On<Deposit>(key)", error.Message, StringComparison.Ordinal);
        }
        await book.SendAsync(new Rentals.Both("k", Way.OnRental, "b"));
        await book.SendAsync(new Rentals.TwoKeys("k", "k", Way.AfterDeposit, "c"));

        await book.WaitAsync(70);
        Assert.Equal("bc", (await book.Book.ReadAsync<Rentals.Rental>("k")).State!.Rings);
        Assert.Equal(0, book.Logged("Warning", "under one key"));
    });

    [Theory, InlineData(false, ""), InlineData(true, "a")]
    public void Timer_from_before_the_edition_is_reached_until_its_end_is_accepted(bool accepts, string rings) =>
        SimulatedBook.Run(async book =>
        {
            const string Id = "315e3fb58de5";
            await OpenAsync(book, 4);
            await book.SendAsync(new Rentals.Both("k", Way.AfterDeposit, "a"));
            await book.OpenAsync(builder => builder.AddHandlers(typeof(Rentals.Singles)).AddHandlers(typeof(Rentals.Declared)).AddTimers()
                .AcceptShape(accepts ? "deposit+rental" : "other", Id), 4);
            await book.SendAsync(new Rentals.Both("k", Way.OnRental, null));

            await book.WaitAsync(70);
            Assert.Equal(rings, (await book.Book.ReadAsync<Rentals.Rental>("k")).State!.Rings);
            Assert.Equal(accepts ? 0 : 1, book.Logged("Information", $"AcceptShape(\"deposit+rental\", \"{Id}\")"));
        });

    [Fact]
    public async Task Process_scenario_replaces_through_another_candidate() =>
        await ProcessScenario.For(builder => builder.AddHandlers(typeof(Rentals.Singles)).AddHandlers(typeof(Rentals.Guessed)))
            .When(new Rentals.Both("k", Way.AfterDeposit, "a")).ThenSentNothing()
            .When(new Rentals.RentalOnly("k", "b")).ThenSentNothing()
            .After(TimeSpan.FromMinutes(2)).ThenSent(new Rentals.Sound("k", "b"));

    private static void Expect(string rings, string? warning, params object[] commands) => SimulatedBook.Run(async book =>
    {
        await OpenAsync(book, 4);
        foreach (var command in commands)
            await book.SendAsync(command);

        await book.WaitAsync(70);
        Assert.Equal(rings, (await book.Book.ReadAsync<Rentals.Rental>("k")).State!.Rings);
        Assert.Equal(warning is not null, book.Logged("Warning", warning ?? "has a timer of that name") > 0);
    });

    private static Task OpenAsync(SimulatedBook book, int partitions) => book.OpenAsync(
        builder => builder.AddHandlers(typeof(Rentals.Singles)).AddHandlers(typeof(Rentals.Guessed)).AddTimers(), partitions);
}
