using System.Collections.Concurrent;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Partitions;
using Daybook.Orleans.Tests.Silos;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>Payments between purses of two silos.</summary>
public sealed class TransactionsOnSilosTests(ITestOutputHelper output) : TwoSilos(output)
{
    [Fact]
    public async Task J4_T2_T3_payment_between_silos_is_answered_once_its_vote_and_its_decision_are_durable()
    {
        Cluster.Ledgers.HoldAcknowledgements();
        var paying = PayAsync(First[0], Second[0], "1").AsTask();
        await Cluster.Ledgers.WhenHeldAsync(1); // the participant's record: without it there is no vote
        Assert.Equal((1, false), (Cluster.Ledgers.HeldCount, paying.IsCompleted));
        Cluster.Ledgers.ReleaseNext();
        await Cluster.Ledgers.WhenHeldAsync(1); // the decision
        Assert.False(paying.IsCompleted);
        Cluster.Ledgers.Release();
        Assert.IsType<Outcome.Accepted>(await paying);
    }

    [Fact]
    public async Task T1_T4_T6_payment_whose_vote_is_in_doubt_is_made_once()
    {
        Cluster.Ledgers.Hold();
        var paying = PayAsync(First[0], Second[0], "1").AsTask();
        await Cluster.Ledgers.WhenHeldAsync(1);
        Cluster.Ledgers.LoseHeld(keep: 1); // written, but its writer fails
        Cluster.Ledgers.Release();
        for (var outcome = await paying; outcome is not Outcome.Accepted; outcome = await PayAsync(First[0], Second[0], "1"))
            Assert.IsType<Outcome.InDoubt>(outcome);
        Assert.Equal((Coins - 1, Coins + 1), (await CoinsInAsync(First[0]), await CoinsInAsync(Second[0])));
    }

    [Fact]
    public async Task O5_T5_messages_that_are_lost_doubled_or_come_after_the_end_change_no_outcome()
    {
        var lost = new ConcurrentDictionary<Type, bool>();
        Cluster.Messages.Copies = message => lost.TryAdd(message.GetType(), true) ? 0 : 2; // the first of each kind is lost
        await PayBothWaysAsync("under way", 20);
        Cluster.Messages.Copies = _ => 1;
        Cluster.Messages.SendAllAgain();
        await PayBothWaysAsync("afterwards", 20);
        Cluster.Messages.SendAllAgain();
        Assert.Equal((Coins, Coins), (await CoinsInAsync(First[0]), await CoinsInAsync(Second[0])));
        Assert.IsType<Outcome.Accepted>(await PayAsync(First[0], Second[0], "last")); // no purse stays locked
    }

    [Fact]
    public async Task T7_decision_is_kept_over_a_change_of_owner_until_its_participant_has_applied_it()
    {
        Cluster.Messages.Copies = message => message is DecisionMessage ? 0 : 1;
        Assert.IsType<Outcome.Accepted>(await PayAsync(First[0], Second[0], "1"));
        await RenewLeaseAsync(First[0], silo: 0);
        Cluster.Messages.Copies = _ => 1;
        Assert.Equal(Coins + 1, await CoinsInAsync(Second[0]));

        Cluster.Messages.SendAllAgain(); // the coordinator is asked about a payment that it has forgotten
        Assert.IsType<Outcome.Accepted>(await PayAsync(First[0], Second[0], "2"));
        Assert.Equal((Coins - 2, Coins + 2), (await CoinsInAsync(First[0]), await CoinsInAsync(Second[0])));
    }

    [Fact]
    public async Task T9_what_has_seen_an_undecided_payment_is_answered_after_it_and_falls_with_it()
    {
        Cluster.Ledgers.Hold();
        var paying = PayAsync(First[0], Second[0], "1").AsTask();
        await Cluster.Ledgers.WhenHeldAsync(1); // the vote
        Cluster.Ledgers.ReleaseNext();
        await Cluster.Ledgers.WhenHeldAsync(1); // the decision
        var (fill, id) = (new Fill(First[0], 10), CommandId.From("fill", "after the payment"));
        var (filling, reading) = (Book.SendAsync(fill, id).AsTask(), CoinsInAsync(First[0]));
        await Cluster.Ledgers.WhenHeldAsync(2); // it was decided on what the payment leaves
        Assert.False(paying.IsCompleted || filling.IsCompleted || reading.IsCompleted);

        Cluster.Ledgers.LoseHeld();
        Cluster.Ledgers.Release();
        await Task.WhenAll(paying, filling, reading);
        Assert.IsType<Outcome.Accepted>(await Book.SettleAsync(fill, id));
        Assert.IsType<Outcome.Accepted>(await Book.SettleAsync(new Pay(First[0], Second[0], 1), CommandId.From("pay", "1")));
        Assert.Equal((Coins + 9, Coins + 1), (await CoinsInAsync(First[0]), await CoinsInAsync(Second[0])));
    }

    [Fact]
    public async Task T11_purse_that_a_payment_has_locked_is_free_once_its_coordinator_has_its_next_owner()
    {
        Cluster.Messages.Copies = message => message is VoteMessage ? 0 : 1;
        var paying = PayAsync(First[0], Second[0], "1").AsTask();
        await Wait.UntilAsync(() => Cluster.Messages.WereSent<VoteMessage>(), "the purse is locked");
        var filling = Book.SendAsync(new Fill(Second[0], 10), CommandId.From("fill", "locked")).AsTask();
        await Wait.UntilAsync(() => InDoubt() > TimeSpan.Zero, "the status shows how long it has been locked");
        Assert.False(filling.IsCompleted);
        await RenewLeaseAsync(First[0], silo: 0);
        Assert.IsType<Outcome.Accepted>(await filling);
        Cluster.Messages.Copies = _ => 1;
        await paying;
        Assert.IsType<Outcome.Accepted>(await Book.SettleAsync(new Pay(First[0], Second[0], 1), CommandId.From("pay", "1")));
        Assert.Equal((Coins - 1, Coins + 11), (await CoinsInAsync(First[0]), await CoinsInAsync(Second[0])));
        await Wait.UntilAsync(() => InDoubt() == TimeSpan.Zero, "no purse is locked any more");

        TimeSpan InDoubt() => MemoryCluster.StatusOf(Cluster.Silos[1])[MemoryCluster.PartitionOf(Second[0]).Value].InDoubtFor;
    }

    [Fact]
    public async Task Client_sees_a_payment_in_doubt_with_the_decision_of_its_coordinator_and_has_it_settled()
    {
        Cluster.Messages.Copies = message => message is DecisionMessage ? 0 : 1;
        Assert.IsType<Outcome.Accepted>(await PayAsync(First[0], Second[0], "1"));
        var partitions = (await IBookHost.Of(Book)!.ConnectedAsync(default)).Partitions;
        var participant = MemoryCluster.PartitionOf(Second[0]);

        var prepared = Assert.Single((await partitions.QueryAsync(new InDoubtQuery(participant, asksAgain: false), default)).Prepared);
        Assert.Equal($"purse/{Second[0]}", Assert.Single(prepared.Streams));
        Assert.Contains(prepared.Id,
            (await partitions.QueryAsync(new InDoubtQuery(prepared.Id.Coordinator, asksAgain: false), default)).Committed);

        Cluster.Messages.Copies = _ => 1;
        await partitions.QueryAsync(new InDoubtQuery(participant, asksAgain: true), default);
        await Wait.UntilAsync(
            async () => (await partitions.QueryAsync(new InDoubtQuery(participant, asksAgain: false), default)).Prepared.Count == 0,
            "the payment is settled");
        Assert.Equal(Coins + 1, await CoinsInAsync(Second[0]));
    }

    [Fact]
    public async Task T8_T10_T13_payments_in_all_directions_end_and_keep_the_total()
    {
        string[] purses = [.. First, .. Second];
        await Task.WhenAll(Enumerable.Range(0, Tier.Size(120, soak: 400)).Select(async number =>
        {
            var (from, to) = (number % 4, (number + 1 + (number / 4 % 3)) % 4);
            await Book.SettleAsync(new Pay(purses[from], purses[to], 1), CommandId.From("pay", $"{number}"));
        })).WaitAsync(TimeSpan.FromMinutes(1));
        var total = 0;
        foreach (var purse in purses)
            total += await CoinsInAsync(purse);
        Assert.Equal(purses.Length * Coins, total);
    }

    /// <summary>The tests hold single entries of a payment, so its id is not claimed first.</summary>
    protected override void Configure(DaybookBuilder book)
    {
        base.Configure(book);
        book.Configure(options => options.CommandIdScope = CommandIdScope.Automatic);
    }

    /// <summary>Pays as often from the first silo to the second as back.</summary>
    private Task PayBothWaysAsync(string name, int count) => Task.WhenAll(Enumerable.Range(0, count).Select(async number =>
    {
        var (from, to) = number % 2 == 0 ? (First[0], Second[0]) : (Second[0], First[0]);
        Assert.IsType<Outcome.Accepted>(await Book.SettleAsync(new Pay(from, to, 1), CommandId.From(name, $"{number}")));
    })).WaitAsync(TimeSpan.FromMinutes(1));
}
