using System.ComponentModel;
using System.Linq.Expressions;
using System.Reflection;
using Daybook.Embedded.Coordination;
using Daybook.Ledgers;
using Daybook.Projections.Memory;
using Daybook.Testing.Scenarios;

namespace Daybook.Compatibility.Tests.Forwarders;

/// <summary>Calls that were written for 0.1.0 bind as they did, even if a forwarder fits them as well.</summary>
public sealed class OverloadTests
{
    [Fact]
    public void Call_that_fits_both_overloads_binds_to_the_current_one()
    {
        LambdaExpression[] calls =
        [
            (ILedgerStore store) => store.CreateAsync(),
            (ILedgerStore store) => store.CreateAsync(default),
            (IDaybook book) => book.OutcomeOfAsync(default, default),
            (Book book) => book.OutcomeOfAsync(default, default),
            (DaybookBuilder builder) => builder.AddReaction<Reactions.IReaction>(),
            (Scenario scenario) => scenario.When("command", null),
            () => LocalCoordinator.OpenAsync("folder", null, default),
            () => new KeyedByAttribute("A"),
            () => new MemoryProjections(),
        ];

        Assert.All(calls, call => Assert.Null(TargetOf(call).GetCustomAttribute<EditorBrowsableAttribute>()));
    }

    [Fact]
    public void Call_that_fits_only_a_forwarder_binds_to_a_hidden_member() => Assert.Equal(EditorBrowsableState.Never,
        TargetOf(() => Decision.Emit("key", "event")).GetCustomAttribute<EditorBrowsableAttribute>()?.State);

    [Fact]
    public void Emit_and_And_as_method_groups_take_one_event()
    {
        object[] events = [new Moved(1), new Moved(2)];

        Assert.Equal([new(null, events[0]), new Emission(null, events[1])], events.Select(Decision.Emit).Select(decision => decision[0]));
        Assert.Equal(events, events.Select(Decision.Nothing.And).Select(decision => decision[0].Event));
    }

    private static MethodBase TargetOf(LambdaExpression call) =>
        call.Body is NewExpression creation ? creation.Constructor! : ((MethodCallExpression)call.Body).Method;
}
