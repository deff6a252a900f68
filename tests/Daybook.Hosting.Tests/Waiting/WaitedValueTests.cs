using System.Text.Json;
using Daybook.AspNetCore;

namespace Daybook.Hosting.Tests.Waiting;

public sealed class WaitedValueTests
{
    [Fact]
    public void Responses_print_Behind_only_if_it_is_set_and_do_not_compare_it()
    {
        var plain = new AcceptedCommand(Guid.Empty, "accepted", 1, "0:1", 7);
        var typed = new AcceptedCommand<int>(Guid.Empty, "accepted", 1, "0:1") { Result = 7 };
        var text = $"AcceptedCommand {{ CommandId = {Guid.Empty}, Outcome = accepted, Version = 1, Position = 0:1, Result = 7 }}";

        Assert.Equal((text, text), (plain.ToString(), typed.ToString()));
        Assert.EndsWith("Behind = laps }", (typed with { Behind = ["laps"] }).ToString(), StringComparison.Ordinal);
        Assert.Equal(plain, plain with { Behind = ["laps"] });
        Assert.Equal(typed, typed with { Behind = ["laps"] });
        Assert.NotEqual(typed, typed with { Result = 8 });
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Options_show_WaitFor_only_if_it_is_set(bool isSet)
    {
        var options = isSet ? new CommandOptions { WaitFor = ["laps"] } : CommandOptions.None;
        Assert.Equal(isSet, options.ToString().Contains("WaitFor", StringComparison.Ordinal));
        Assert.Equal(isSet, JsonSerializer.Serialize(options).Contains("WaitFor", StringComparison.Ordinal));
    }
}
