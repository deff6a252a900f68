using Daybook.Messaging;
using Daybook.Orleans.Silo;
using Daybook.Testing.Scenarios;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class ScenarioOfSiloTests
{
    [Fact]
    public async Task Registration_of_a_silo_runs_without_its_cluster_and_its_broker()
    {
        var broker = new UnusedBroker();
        await ProcessScenario.For(book => book.AddHandlersFrom<Purse>().OnSilos().AddOrders().AddOutlet("orders", broker))
            .When(new PlaceOrder("o1", TimeSpan.FromDays(1))).ThenSent(new IssueInvoice("o1"))
            .After(TimeSpan.FromDays(1)).ThenSent(new Remind("o1"));
        Assert.False(broker.WasClaimed);
    }

    private sealed class UnusedBroker : IBroker
    {
        public bool WasClaimed { get; private set; }

        public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default)
        {
            WasClaimed = true;
            throw new NotSupportedException();
        }
    }
}
