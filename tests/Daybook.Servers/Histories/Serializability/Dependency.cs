namespace Daybook.Servers.Histories.Serializability;

/// <summary>
/// An ordering constraint found in a test history: one transaction must have run before another, for example because the second read what
/// the first wrote.
/// </summary>
/// <param name="From">The transaction that must have run first, such as the one that wrote a value that the other read.</param>
/// <param name="To">The transaction that must have run second, such as the one that read a value that the other wrote.</param>
/// <param name="Kind">The reason why one transaction must come before the other. Exactly one flag is set.</param>
/// <param name="Key">
/// The name of the test data item (a list) that both transactions read or wrote. Null if their order follows only from one ending before
/// the other started.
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
