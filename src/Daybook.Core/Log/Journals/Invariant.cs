using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Log;

/// <summary>Checks statements of docs/internals/invariants.md in production, and so in every simulation.</summary>
internal static class Invariant
{
    [ThreadStatic]
    private static string? t_violation;

    /// <summary>The first violation on this thread. The engine recovers from one, so a simulation must look here to notice it.</summary>
    public static string? ViolationOnThisThread => t_violation;

    /// <summary>In a turn of a partition, a violation ends the ownership, and the next owner starts from the journal.</summary>
    /// <exception cref="InvalidOperationException">It does not hold.</exception>
    public static void Holds([DoesNotReturnIf(false)] bool condition, string statement)
    {
        if (!condition)
            Violate(statement);
    }

    [DoesNotReturn]
    private static void Violate(string statement)
    {
        var message = $"An invariant is violated: {statement}.";
        t_violation ??= message;
        throw new InvalidOperationException(message);
    }
}
