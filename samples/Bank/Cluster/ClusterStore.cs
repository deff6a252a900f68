namespace Bank.Cluster;

/// <summary>Where the silos of a cluster keep the book.</summary>
internal enum StoreKind
{
    BookKeeper,
    Postgres,
}

/// <summary>The servers that silos connect to; at least one is set.</summary>
/// <param name="ZooKeeper">The ZooKeeper of the bookies, as <c>HOST:PORT</c>; null if the book is in PostgreSQL.</param>
/// <param name="Postgres">The connection string for the read models, and without ZooKeeper for the whole book.</param>
internal sealed record ClusterStore(string? ZooKeeper, string? Postgres)
{
    /// <summary>The options that pass it to <c>bank silo</c>.</summary>
    public string[] Arguments => [.. Option("--bookkeeper", ZooKeeper), .. Option("--postgres", Postgres)];

    /// <summary>The requested store. By default BookKeeper, or PostgreSQL on a machine that can run only that.</summary>
    /// <exception cref="FileNotFoundException">A program is missing; the message says how to install it.</exception>
    public static StoreKind Choose(StoreKind? requested) => (requested, ZooKeeperProgram.Missing(), PostgresProgram.Find()) switch
    {
        (null or StoreKind.BookKeeper, null, _) => StoreKind.BookKeeper,
        (StoreKind.BookKeeper, var missing, _) => throw new FileNotFoundException($"A cluster needs {missing}"),
        (_, _, not null) => StoreKind.Postgres,
        _ => throw new FileNotFoundException($"A cluster needs {Installed.Missing("PostgreSQL", "postgresql")}"),
    };

    private static string[] Option(string name, string? value) => value is null ? [] : [name, value];
}
