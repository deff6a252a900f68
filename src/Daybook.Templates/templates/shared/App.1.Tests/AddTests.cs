using Xunit;

namespace App._1.Tests;

public sealed class AddTests
{
    [Fact]
    public async Task Items_are_added() => await Scenario.For<Add>()
        .Given("nail", new Added(2))
        .When(new Add("nail", 3))
        .Then("nail", new Added(3));
}
