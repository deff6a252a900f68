namespace Daybook.Projections;

/// <summary>A rule that says how a projection responds to a kind of failure.</summary>
/// <param name="Cause">A description of the failure.</param>
/// <param name="Names">
/// The errors that this rule applies to, such as <c>TimeoutException</c> or <c>SQLITE_BUSY</c>. Each is an <see cref="ErrorCode"/> name, an
/// exception type, a PostgreSQL error code (or its first two characters), or an SQLite result name.
/// </param>
/// <param name="Kind">How a projection responds to this failure.</param>
public sealed record ProjectionFailure(string Cause, IReadOnlyList<string> Names, FailureKind Kind);

/// <summary>The rules that decide what a projection does after an error: retry, pause until an operator resumes it, or stop.</summary>
/// <remarks>
/// An error that a reaction would retry by default is retried too. Any other failure that is not in <see cref="Table"/> is retried a number
/// of times, and then parks the projection.
/// </remarks>
public static class ProjectionFailures
{
    /// <summary>The built-in rules that say which errors make a projection retry, pause until an operator resumes it, or stop.</summary>
    /// <remarks>They are also listed in docs/reference/projections.md.</remarks>
    public static IReadOnlyList<ProjectionFailure> Table { get; } =
    [
        new("a service is unavailable or overloaded; a failover lost a claim", ["Unavailable", "Overloaded", "VersionMismatch"],
            FailureKind.Retry),
        new("a network, name service or disk does not answer in time, or another component cancelled a call",
            ["TimeoutException", "IOException", "SocketException", "OperationCanceledException"], FailureKind.Retry),
        new("a connection was cut while it was used", ["ObjectDisposedException", "08"], FailureKind.Retry),
        new("two transactions conflicted: serialization failure, deadlock, lock not available",
            ["40", "55P03", "SQLITE_BUSY", "SQLITE_LOCKED", "SQLITE_PROTOCOL"], FailureKind.Retry),
        new("no room: disk, memory, connections", ["53", "SQLITE_FULL", "SQLITE_NOMEM"], FailureKind.Retry),
        new("the server cancels a statement or transaction, shuts down, starts, recovers, or is a standby",
            ["57014", "57P01", "57P02", "57P03", "57P05", "25006", "25P03", "25P04"], FailureKind.Retry),
        new("user, password, database or rights are refused", ["28", "3D000", "42501"], FailureKind.RetryThenPark),
        new("the file cannot be opened, read or written",
            ["SQLITE_READONLY", "SQLITE_CANTOPEN", "SQLITE_IOERR", "SQLITE_PERM", "SQLITE_AUTH"], FailureKind.RetryThenPark),
        new("a store stopped, or any failure that no other row names", ["StoreFailed", "*"], FailureKind.RetryThenPark),
        new("an event cannot be read or projected", ["PoisonEvent", "UnknownType"], FailureKind.Park),
        new("the read model is damaged, ahead of its journal, in a newer format, or folded by other code",
            ["Corrupted", "NewerFormat", "InvalidArgument", "SQLITE_CORRUPT", "SQLITE_NOTADB"], FailureKind.Park),
        new("the journal was truncated before the checkpoint", ["Truncated"], FailureKind.Park),
        new("a later owner took over, or the partition lost its owner here", ["StaleEpoch", "NotOwner"], FailureKind.Stop),
        new("the read model belongs to another book", ["OtherBook"], FailureKind.Stop),
        new("the book or its sink was closed", ["Closed"], FailureKind.Stop),
    ];

    private static readonly Dictionary<string, FailureKind> s_kinds =
        Table.SelectMany(row => row.Names.Select(name => (name, row.Kind))).ToDictionary(p => p.name, p => p.Kind, StringComparer.Ordinal);

    /// <summary>Returns what a projection does after this exception: retry, pause until an operator resumes it, or stop.</summary>
    /// <remarks>For an <c>AggregateException</c>, the first non-transient inner exception decides.</remarks>
    public static FailureKind Of(Exception error) => error switch
    {
        null => throw new ArgumentNullException(nameof(error)),
        DaybookException known => Of(known.Code.ToString()),
        AggregateException several => several.Flatten().InnerExceptions.Select(Of).FirstOrDefault(k => k != FailureKind.Retry),
        _ when error is ObjectDisposedException || TransientErrors.Is(error) => FailureKind.Retry,
        _ => FailureKind.RetryThenPark,
    };

    /// <summary>
    /// Returns whether a projection retries, pauses or stops after the named error, such as <c>TimeoutException</c>. For an unknown name,
    /// it retries a limited number of times and then pauses.
    /// </summary>
    /// <remarks><see cref="Table"/> lists the known names. Any other gives <see cref="FailureKind.RetryThenPark"/>.</remarks>
    public static FailureKind Of(string name) => s_kinds.GetValueOrDefault(name, FailureKind.RetryThenPark);
}
