using System.Text.Json;
using Daybook.Embedded;
using Daybook.Testing.Scenarios;

namespace Daybook.Compatibility.Tests.Forwarders;

/// <summary>Handlers and senders as they were written for 0.1.0-preview.</summary>
public sealed class CommandTests
{
    [Fact]
    public async Task First_example_of_the_readme_moves_money()
    {
        using var data = new TemporaryFolder();
        await using var book = await new DaybookBuilder().UseEmbedded(data.Path).AddHandlersFrom<Transfer>().OpenAsync();
        await book.FundAsync("alice", 100);
        await book.FundAsync("bob", 5);

        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Transfer("alice", "bob", 30), new CommandId(Guid.NewGuid())));

        Assert.Equal((70, 35), (await book.BalanceAsync("alice"), await book.BalanceAsync("bob")));
    }

    [Fact]
    public async Task Scenario_of_the_readme_passes() => await Scenario.For<Transfer>()
        .Given("alice", new Opened("EUR"), new Moved(100)).And("bob", new Opened("EUR"))
        .When(new Transfer("alice", "bob", 30))
        .Then("alice", new Moved(-30)).And("bob", new Moved(30));

    [Fact]
    public async Task Scenario_with_two_arguments_passes_its_options_on()
    {
        Func<Deposit, CommandOptions?, ScenarioWhen> when = Scenario.For<Transfer>().Given("alice", new Opened("EUR")).When;

        await when(new Deposit("alice", 1), new CommandOptions { ExpectedVersion = ExpectedVersion.NoStream }).ThenConflict(1);
    }

    [Fact]
    public void Events_keep_their_keys_and_their_order()
    {
        var decision = Decision.Emit(new Moved(1)).And("b", new Moved(2)).And(null!, new Moved(3));

        Assert.Equal([new(null, new Moved(1)), new("b", new Moved(2)), new Emission(null, new Moved(3))],
            Enumerable.Range(0, decision.Count).Select(index => decision[index]));
    }

    [Fact]
    public void Rejection_or_missing_event_is_an_error()
    {
        Assert.Throws<InvalidOperationException>(() => Decision.Reject("no").And("a", new Moved(1)));
        Assert.Throws<ArgumentNullException>(() => Decision.Emit("a", null!));
    }

    [Fact]
    public async Task Outcome_is_found_by_id_and_token()
    {
        await using var book = await Accounts.InMemory().OpenAsync();
        var sent = await book.AcceptsAsync(new Open("alice", "EUR"));

        Assert.Equal(sent, await book.OutcomeOfAsync(sent.CommandId, CancellationToken.None));
        Assert.Equal(sent, await ((IDaybook)book).OutcomeOfAsync(sent.CommandId, CancellationToken.None));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            async () => await book.OutcomeOfAsync(sent.CommandId, new CancellationToken(canceled: true)));
    }

    [Fact]
    public void Keyed_by_has_one_property()
    {
        Assert.Equal("A", new KeyedByAttribute("A").Property);
        Assert.Equal(["A"], new KeyedByAttribute(property: "A").Properties);
    }

    [Fact]
    public void Home_of_a_transaction_is_its_coordinator_and_is_not_stored()
    {
        var transaction = new TransactionId(new PartitionId(3), new Epoch(4), 5);

        Assert.Equal((new PartitionId(3), new Epoch(4)), (transaction.Home, transaction.HomeEpoch));
        Assert.Equal(["Coordinator", "CoordinatorEpoch", "Number"],
            JsonSerializerOptions.Default.GetTypeInfo(typeof(TransactionId)).Properties.Where(p => p.Get is not null).Select(p => p.Name));
    }

    [Fact]
    public void Checkpoint_every_sets_the_distance_of_recovery_points() =>
        Assert.Equal(1234, new DaybookOptions { CheckpointEvery = 1234 }.RecoveryPointEvery);
}
