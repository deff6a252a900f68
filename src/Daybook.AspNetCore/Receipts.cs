using System.Runtime.CompilerServices;

namespace Daybook.AspNetCore;

/// <summary>Creates the <see cref="RequestReceipt"/> of a request.</summary>
internal static class Receipts
{
    // Weak, so that the types of a plugin can leave memory.
    private static readonly ConditionalWeakTable<Type, StrongBox<bool>> s_personal = [];

    /// <inheritdoc cref="CommandGateway.MayHoldPersonalData"/>
    public static bool IsPersonal(Type type) =>
        s_personal.GetValue(type, static each => new(CommandGateway.MayHoldPersonalData(each))).Value;

    /// <summary>The address of a command that is not decided yet; null if the application cannot compute one for it.</summary>
    public static string? TryAddress<TState, TCommand>(Func<TState, TCommand, string>? created, TState state, TCommand command)
    {
        try
        {
            return created?.Invoke(state, command);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // the handler may reject the command, and otherwise the function is called again
        }
    }
}
