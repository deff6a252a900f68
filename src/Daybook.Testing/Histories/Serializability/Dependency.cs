namespace Daybook.Testing.Histories.Serializability;

/// <summary>
/// An ordering constraint found in a test history: one transaction must have run before another, for example because the second read what
/// the first wrote.
/// </summary>
/// <param name="From">The earlier transaction.</param>
/// <param name="To">The later transaction.</param>
/// <param name="Kind">The reason why one transaction must come before the other. Exactly one flag is set.</param>
/// <param name="Key">
/// The key of the list that both transactions accessed. Null if they are ordered only because one ended before the other started.
/// </param>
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
