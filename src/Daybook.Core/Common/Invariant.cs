using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Common;

/// <summary>Checks statements of docs/internals/invariants.md in production, and so in every simulation.</summary>
internal static class Invariant
{
    /// <summary>In a turn of a partition, a violation ends the ownership, and the next owner starts from the journal.</summary>
    /// <exception cref="InvalidOperationException">It does not hold.</exception>
    public static void Holds([DoesNotReturnIf(false)] bool condition, string statement)
    {
        if (!condition)
            Violate(statement);
    }

    [DoesNotReturn]
    private static void Violate(string statement) => throw new InvalidOperationException($"An invariant is violated: {statement}.");
}
