using System.Collections.Immutable;

namespace Daybook.MediatR;

/// <summary>How far the delivery of a notification has come.</summary>
/// <param name="Handlers">How many handlers have finished.</param>
/// <param name="AllCommands">How many commands they have sent.</param>
/// <param name="Commands">The same for each handler and type of command.</param>
internal sealed record DeliveryProgress(int Handlers, int AllCommands, ImmutableDictionary<string, int> Commands)
{
    public static DeliveryProgress None { get; } = new(0, 0, ImmutableDictionary<string, int>.Empty);

    public DeliveryProgress WithCommand(string series) =>
        this with { AllCommands = AllCommands + 1, Commands = Commands.SetItem(series, Commands.GetValueOrDefault(series) + 1) };
}
