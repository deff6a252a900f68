using Xunit;

namespace App._1;

/// <summary>
/// Tests of the application. One of a rule begins with what has happened, and names what a command adds to it (Daybook.Testing.Scenarios):
/// <c>await Scenario.For&lt;Transfer&gt;().Given("alice", new Opened()).When(new Transfer("alice", "bob", 5)).ThenRejected("too-little").UnderFaults(seeds: 100);</c>
/// </summary>
public sealed class BookTests
{
    [Fact]
    public async Task Handlers_states_and_events_fit_together()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlersFrom<App.Command>().OpenAsync();
        await book.ReadyAsync();
    }
}
