using Daybook.Core.Features;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Lookup;

public sealed class CausalOrderTests
{
    [Fact]
    public void Cause_comes_first_even_if_its_clock_was_ahead() => Assert.Equal("4:0 1:0 2:1 3:2 5:0",
        Order(Command(3, time: 1, cause: 2), Command(5, time: 30), Command(2, time: 2, cause: 1), Command(1, time: 20),
            Command(4, time: 9)));

    [Fact]
    public void Earlier_version_of_a_stream_comes_first_even_if_the_clock_was_set_back() =>
        Assert.Equal("1:0 2:0", Order(Command(2, time: 1, version: 8), Command(1, time: 5, version: 7)));

    [Fact]
    public void Causes_that_form_a_cycle_lose_no_command() => Assert.Equal("3:0 1:1 2:2",
        Order(Command(1, time: 1, cause: 2), Command(2, time: 2, cause: 1), Command(3, time: 3, cause: 3)));

    private static string Order(params LoggedCommand[] commands) =>
        string.Join(' ', CausalOrder.Of(commands).Select(step => $"{step.Command.Id.ToString()[7]}:{step.Depth}"));

    private static CommandId IdOf(int number) => new(new Guid(number, 0, 0, new byte[8]));

    private static LoggedCommand Command(int number, long time, int? cause = null, long? version = null) =>
        new(default, new CommandHeader(IdOf(number), time, new() { CausationId = cause is { } id ? IdOf(id).ToString() : null }, 0), null)
        {
            Events = version is { } written ? [new LoggedEvent(new StreamId("s"), written, "t", [])] : [],
        };
}
