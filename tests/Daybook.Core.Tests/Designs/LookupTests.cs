using Daybook.Core.Tests.Engine;
using Daybook.Testing.Scenarios;
using Xunit.Abstractions;
using static Daybook.Core.Tests.Designs.Desks;

namespace Daybook.Core.Tests.Designs;

public sealed class LookupTests(ITestOutputHelper output) : IAsyncLifetime
{
    private Book _book = null!;

    public async Task InitializeAsync()
    {
        _book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Desks)).OpenAsync();
        await _book.Send(new Join("ann"));
    }

    public async Task DisposeAsync() => await _book.DisposeAsync();

    [Fact]
    public async Task Concurrent_commands_follow_two_keys_and_take_effect_once_for_each_id()
    {
        await ManyAsync(60, _ => _book.Send(new Draw("d", "ann")));
        var outcomes = await ManyAsync(128, async i => await _book.SendAsync(new Serve("d"), CommandId.From("serve", $"{i / 2}")));

        Assert.Equal(8, outcomes.Count(outcome => outcome is Outcome.Rejected { Reason: "not-found" }));
        Assert.Equal(new Guest(60), await _book.QueryAsync<Guest>(new LastGuest("d")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Next_number_takes_few_handler_calls_with_64_clients(bool byTag)
    {
        var calls = new Calls();
        object command = byTag ? new DrawByTag("d", "ann", calls) : new Draw("d", "ann", calls);
        var numbers = await ManyAsync(64, async _ =>
        {
            var own = new List<int>();
            while (own.Count < 30)
                own.Add((int)Assert.IsType<Outcome.Accepted>(await _book.Send(command)).Result!);
            return own;
        });

        output.WriteLine($"{calls.Count / 1920.0:F2} calls each");
        Assert.Equal(Enumerable.Range(0, 1920), numbers.SelectMany(own => own).Order());
        Assert.InRange(calls.Count / 1920.0, 1, byTag ? 2.5 : 1.5);
        await ManyAsync(1920, number => _book.ReadAsync<Ticket>(("d", number))); // returns when the participants have resolved
        Assert.All(await _book.Streams.ReadTransactionsAsync().Skip(1).ToListAsync(),
            each => Assert.IsType<Drawn>(each.Events[^1].Deserialize()));
    }

    [Fact]
    public async Task Query_of_the_newest_aggregate_completes_while_its_root_keeps_changing()
    {
        await _book.Send(new Draw("d", "ann"));
        var reads = ManyAsync(200, async _ => await _book.QueryAsync<Guest?>(new LastGuest("d")));
        await ManyAsync(32, async client =>
        {
            while (!reads.IsCompleted)
                await _book.Send(new Draw("d", "ann"));
            return client;
        });

        Assert.All(await reads, Assert.NotNull);
    }

    [Fact]
    public async Task Miss_counts_even_if_the_handler_catches_it_or_rejects()
    {
        Assert.IsType<Outcome.Accepted>(await TryAsync(guests => guests.Find("ann") is null ? Decision.Reject("no") : Decision.Nothing));
        Assert.IsType<Outcome.Accepted>(await TryAsync(guests =>
            Record.Exception(() => guests.Get("ann")) is null ? Decision.Nothing : Decision.On<Guest>("bob").Emit(new Joined())));
        Assert.Null((await _book.ReadAsync<Guest>("bob")).State);
    }

    [Fact]
    public async Task Wrong_guess_is_not_recorded()
    {
        await TryAsync(guests => Decision.On<Guest>("ann").Emit(guests.Find("ann") is null ? new Joined() : new Billed(7)));
        Assert.Equal(7, (await _book.ReadAsync<Guest>("ann")).State!.Bills);
    }

    [Fact]
    public async Task Mistakes_name_their_remedy()
    {
        await FailsAsync("GetMany",
            () => TryAsync(guests => Decision.Reject($"{Enumerable.Range(0, 33).Select(i => guests.Find(i)).Max()}")));
        await FailsAsync("MaxStreamsPer", () => TryAsync(guests => Decision.Reject($"{guests.FindMany(Enumerable.Range(0, 100))}")));
        await FailsAsync("On<TState>", () => TryAsync(_ => Decision.On("ann").Emit(new Billed(1))));
        await FailsAsync("On<Guest>", () => TryAsync(_ => Decision.On("d").Emit(new Billed(1))));
        await FailsAsync("must not be null", () => TryAsync(guests => Decision.Reject($"{guests.Get(null!)}")));
        await FailsAsync("ids from the command", () => TryAsync(guests => Decision.Reject($"{guests.Get(Guid.NewGuid())}")));
        await FailsAsync("nullable", async () => await _book.QueryAsync<Guest>(new LastGuest("d")));
        await FailsAsync("type argument", async () => await _book.QueryAsync<int>(new LastGuest("d")));
        await FailsAsync("static Read", async () => await _book.QueryAsync<int>(new Serve("d")));
    }

    [Fact]
    public async Task Query_reads_up_to_a_thousand_aggregates()
    {
        await ManyAsync(999, _ => _book.Send(new Draw("d", "ann")));
        Assert.Equal(999, (await _book.QueryAsync<IEnumerable<string>>(new AllGuests("d"))).Count());
        await _book.Send(new Draw("d", "ann"));
        await FailsAsync("more than 1000", async () => await _book.QueryAsync<object>(new AllGuests("d")));
    }

    [Fact]
    public async Task Keys_stay_in_the_tenant()
    {
        var north = _book.ForTenant("north");
        await north.SendAsync(new Draw("d", "ann"), CommandId.From("north", "1"));

        Assert.IsType<Outcome.Rejected>(await north.SendAsync(new Serve("d"), CommandId.From("north", "2")));
        Assert.Null(await north.QueryAsync<Guest?>(new LastGuest("d")));
        Assert.NotNull((await north.ReadAsync<Ticket>(("d", 0))).State);
        Assert.Null((await _book.ReadAsync<Ticket>(("d", 0))).State);
        await FailsAsync("ForTenant", () => TryAsync(guests => Decision.Reject($"{guests.Get("@tenant:north/ann")}")));
    }

    [Fact]
    public async Task Parameter_that_escapes_stops_working()
    {
        IAggregates<Guest>? escaped = null;
        await TryAsync(guests => Decision.Reject($"{escaped = guests}"));
        Assert.Throws<InvalidOperationException>(() => escaped!.Find("ann"));
    }

    [Fact]
    public Task Scenario_runs_lookups_under_faults() => Scenario.For(book => book.AddHandlers(typeof(Desks)))
        .Given("d", new Drawn()).Given(("d", 0), new Printed("ann")).Given("ann", new Joined())
        .When(new Serve("d")).Then("d", new Served()).And("ann", new Billed(1)).UnderFaults(20);

    private static Task<T[]> ManyAsync<T>(int count, Func<int, ValueTask<T>> run) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(i => Task.Run(async () => await run(i))));

    private static async Task FailsAsync(string remedy, Func<Task> run) =>
        Assert.Contains(remedy, (await Assert.ThrowsAsync<DaybookException>(run)).Message, StringComparison.Ordinal);

    private async Task<Outcome> TryAsync(Func<IAggregates<Guest>, Decision> decide) => await _book.Send(new Try("d", decide));
}
