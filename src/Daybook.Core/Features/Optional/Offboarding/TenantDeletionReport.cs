using Daybook.Core.Features;

namespace Daybook;

/// <summary>What the deletion of a tenant has dropped, and what it could not reach.</summary>
public sealed record TenantDeletionReport
{
    /// <summary>The tenant's dead letters, parked events, timers and outbox commands, counted by kind and described as text.</summary>
    public required IReadOnlyList<string> Removed { get; init; }

    /// <summary>Sentences that name the copies that Daybook cannot reach, and what <see cref="RemovalOptions.Force"/> has passed over.
    /// </summary>
    public required IReadOnlyList<string> Unreachable { get; init; }

    /// <summary>Returns the report as lines of text, as the tool shows it.</summary>
    public override string ToString() =>
        string.Join('\n', Removed.Select(line => $"Also removed: {line}").Concat(Unreachable.Select(line => $"Not reached: {line}")));

    internal static TenantDeletionReport Of(RemovalFindings found) =>
        new() { Removed = found.Removed(), Unreachable = found.Unreachable() };
}
