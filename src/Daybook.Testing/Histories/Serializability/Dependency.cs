namespace Daybook.Testing.Histories.Serializability;

/// <summary>Transaction <paramref name="From"/> must come before transaction <paramref name="To"/>.</summary>
/// <param name="From">The earlier transaction.</param>
/// <param name="To">The later transaction.</param>
/// <param name="Kind">The kind of dependency, as a single flag.</param>
/// <param name="Key">The key of the list that causes the dependency, or null for process and real-time order.</param>
public sealed record Dependency(
    Operation<ListTransaction, ListTransaction> From, Operation<ListTransaction, ListTransaction> To, DependencyKind Kind, string? Key)
{
    /// <inheritdoc />
    public override string ToString() => $"#{From.Index} -{Symbol}-> #{To.Index}";

    private string Symbol => Kind switch
    {
        DependencyKind.WriteWrite => $"ww {Key}",
        DependencyKind.WriteRead => $"wr {Key}",
        DependencyKind.ReadWrite => $"rw {Key}",
        DependencyKind.Process => "process",
        _ => "realtime",
    };
}
