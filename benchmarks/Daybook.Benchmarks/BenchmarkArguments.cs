namespace Daybook.Benchmarks;

/// <summary>What to measure, and how.</summary>
internal sealed record BenchmarkArguments
{
    public required string Scenario { get; init; }

    /// <summary>Whether the scenario's work is transfers.</summary>
    public bool IsTransfer => Scenario.EndsWith("transfer", StringComparison.Ordinal);

    public double Seconds { get; init; } = 10;

    public bool Json { get; init; }

    /// <summary>Also prints which types were allocated, in shares of all bytes. Costs some speed.</summary>
    public bool Allocations { get; init; }

    /// <summary>Who listens to telemetry meanwhile: one of <see cref="Measuring.TelemetryListener.Kinds"/>.</summary>
    public string Listen { get; init; } = Measuring.TelemetryListener.Kinds[0];

    /// <summary>Clients, each with one request in flight; null for the scenario's own series.</summary>
    public int? InFlight { get; init; }

    /// <summary>How often a comparison with peers measures each system.</summary>
    public int Rounds { get; init; } = 3;

    /// <summary>For how many seconds silos get load before they are measured.</summary>
    public int SiloWarmUp { get; init; } = 30;

    /// <summary>The peers that a comparison measures besides its first system; empty for all.</summary>
    public IReadOnlyList<string> Peers { get; init; } = [];

    public int Accounts { get; init; } = 1000;

    public int Warehouses { get; init; } = 2;

    /// <summary>Whether each transfer also credits the last account with a fee.</summary>
    public bool Fee { get; init; }

    /// <summary>The exponent of the Zipf distribution by which transfers choose their accounts; 0 for uniform.</summary>
    public double Zipf { get; init; }

    /// <summary>Into how many placement groups the accounts are divided; 0 for none.</summary>
    public int Groups { get; init; }

    /// <summary>Which commands silos check against all partitions.</summary>
    public CommandIdScope IdScope { get; init; } = new DaybookOptions().CommandIdScope;

    /// <summary>The share of transfers that go to another group; null if the option was not given.</summary>
    public double? Crossing { get; init; }

    /// <summary>How many nodes a simulated cluster has.</summary>
    public int Nodes { get; init; } = 3;

    /// <summary>Whether the projections of <c>simulated-application</c> run by partition instead of in the book's order.</summary>
    public bool ByPartition { get; init; }

    /// <summary>After how many commands a client of <c>simulated-application</c> makes a current query; null if replies wait.</summary>
    public int? QueryEvery { get; init; }

    /// <summary>Whether <c>simulated-application</c> measures only its rate, and no counts.</summary>
    public bool RateOnly { get; init; }

    /// <summary>How many events a book is filled with; null for the scenario's own number.</summary>
    public long? Events { get; init; }

    /// <summary>The sizes of the books that <c>payments</c> fills, one after the other.</summary>
    public IReadOnlyList<long> Counts { get; init; } = [1_000_000];

    /// <summary>The heap limit of the processes of <c>payments</c> and <c>application</c>, in MiB; null for their default.</summary>
    public int? HeapLimit { get; init; }

    /// <summary>The memory budget of the book of <c>application</c>, in MiB; null for the default.</summary>
    public int? Budget { get; init; }

    /// <summary>Where <c>application</c> keeps its book: <c>folder</c> or <c>postgres</c>; null if the option was not given.</summary>
    public string? Store { get; init; }

    /// <summary>Whether the keys and command ids of <c>payments</c> are version 7 GUIDs instead of random ones.</summary>
    public bool TimeOrdered { get; init; }

    /// <summary>How many events each account has when it is loaded after a restart; null if the option was not given.</summary>
    public int? History { get; init; }

    /// <summary>How much longer the way to the database takes, in each direction.</summary>
    public TimeSpan Delay { get; init; }

    public int Partitions { get; init; } = 8;

    /// <summary>Where the book is made; a new folder below the temporary one by default. Deleted afterwards.</summary>
    public string? Data { get; init; }

    /// <summary>The ZooKeeper server to measure on, or that of the bookies; null to start what is needed.</summary>
    public string? ZooKeeper { get; init; }

    /// <summary>Over how many bookies a ledger is striped.</summary>
    public int Ensemble { get; init; } = 1;

    /// <summary>To how many of them each entry is written.</summary>
    public int WriteQuorum { get; init; } = 1;

    /// <summary>How many acknowledge it.</summary>
    public int AckQuorum { get; init; } = 1;

    /// <summary>How many bookies are started; never fewer than the ensemble needs.</summary>
    public int Bookies { get; init; } = 1;

    /// <summary>BookKeeper's protocol: 2 or 3.</summary>
    public int Protocol { get; init; } = 3;

    /// <summary>The size of an entry of a ledger.</summary>
    public int EntryBytes { get; init; } = 1024;

    /// <summary>How many entries the ledger that is read has.</summary>
    public long Entries { get; init; } = 500_000;

    /// <summary>The under-store of tiers: one of <see cref="Tiers.PlaceOfHistory.Names"/>.</summary>
    public string Under { get; init; } = Tiers.PlaceOfHistory.Names[0];
}
