using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Numerics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Benchmarks.Tiers;

namespace Daybook.Benchmarks;

/// <summary>The words that a program which measures takes.</summary>
internal sealed class BenchmarkOptions
{
    /// <summary>Beyond it, nearly every draw is the same account.</summary>
    private const double MaxZipf = 3;

    private static readonly BenchmarkArguments s_default = new() { Scenario = "" };

    private readonly Argument<string> _scenario = new("scenario") { HelpName = "scenario" };
    private readonly Option<double> _seconds = Positive("--seconds", "How long each measurement takes.", s_default.Seconds);
    private readonly Option<bool> _json = new("--json") { Description = "Print JSON." };
    private readonly Option<bool> _allocations =
        new("--allocations") { Description = "Also print which types were allocated. Costs some speed." };
    private readonly Option<string> _listen = new("--listen") { Description = "Who listens to telemetry meanwhile.",
        DefaultValueFactory = _ => s_default.Listen };
    private readonly Option<int> _inFlight = Positive("--clients", "Clients, each with one request in flight.", 0);
    private readonly Option<int> _rounds = Positive("--rounds", "How often a comparison measures each system.", s_default.Rounds);
    private readonly Option<int> _siloWarmUp =
        Positive("--silo-warm-up", "Seconds of load before silos are measured.", s_default.SiloWarmUp);
    private readonly Option<string[]> _peers = new("--peers") { HelpName = "NAME", AllowMultipleArgumentsPerToken = true,
        Description = "The peers that a comparison measures; all by default." };
    private readonly Option<int> _accounts = Positive("--accounts", "How many aggregates there are; 100000 with --groups.",
        s_default.Accounts);
    private readonly Option<bool> _fee = new("--fee") { Description = "Each transfer also credits one fee account." };
    private readonly Option<double> _zipf =
        Positive("--zipf", "Transfers choose accounts by a Zipf distribution with this exponent, such as 0.99.", s_default.Zipf);
    private readonly Option<int> _groups =
        Positive("--groups", "Divide the accounts into placement groups. A transfer stays within one.", s_default.Groups);
    private readonly Option<CommandIdScope> _idScope = new("--id-scope")
    {
        Description = "The CommandIdScope of silos.", DefaultValueFactory = _ => s_default.IdScope,
    };
    private readonly Option<double?> _crossing = new("--crossing") { HelpName = "SHARE", CustomParser = ParseShare,
        Description = "The share of transfers that go to another group, such as 0.1." };
    private readonly Option<int> _nodes = Positive("--nodes", "How many nodes a simulated cluster has.", s_default.Nodes);
    private readonly Option<int> _warehouses = Positive("--warehouses", "How many warehouses order entry has.", s_default.Warehouses);
    private readonly Option<bool> _byPartition =
        new("--by-partition") { Description = "The projections of simulated-application give up the book's order." };
    private readonly Option<int> _queryEvery =
        Positive("--query-every", "No reply of simulated-application waits, and each client queries after this many commands.", 0);
    private readonly Option<bool> _rateOnly = new("--rate-only") { Description = "simulated-application leaves out the counts." };
    private readonly Option<long> _events = Positive("--events", "How many events a book is filled with.", 0L);
    private readonly Option<long[]> _counts = new("--count") { HelpName = "N", AllowMultipleArgumentsPerToken = true,
        Description = "How many payments a book gets. Several numbers compare books of those sizes.",
        DefaultValueFactory = _ => [.. s_default.Counts] };
    private readonly Option<int> _heapLimit = Positive("--heap-limit", "The heap limit of payments and application, in MiB.", 0);
    private readonly Option<int> _budget = Positive("--budget", "The memory budget of application, in MiB.", 0);
    private readonly Option<string?> _store = new("--store") { Description = "Where application keeps its book; a folder by default." };
    private readonly Option<bool> _timeOrdered = new("--time-ordered") { Description = "Payments have version 7 keys and ids." };
    private readonly Option<int> _history = Positive("--history", "Each account has this many events, and is loaded after a restart.", 0);
    private readonly Option<int> _delay = Positive("--delay", "Milliseconds that are added to each way to and from the database.", 0);
    private readonly Option<int> _partitions = Positive("--partitions", "How many partitions a book has.", s_default.Partitions);
    private readonly Option<string?> _data = new("--data") { HelpName = "DIR", Description = "Where the book is made." };
    private readonly Option<string?> _zooKeeper = new("--zookeeper") { HelpName = "HOST:PORT",
        Description = "The server to measure on; it is started if none is named." };
    private readonly Option<int> _ensemble = Positive("--ensemble", "Over how many bookies a ledger is striped.", s_default.Ensemble);
    private readonly Option<int> _writeQuorum = Positive("--write-quorum", "To how many of them each entry is written.",
        s_default.WriteQuorum);
    private readonly Option<int> _ackQuorum = Positive("--ack-quorum", "How many acknowledge it.", s_default.AckQuorum);
    private readonly Option<int> _bookies = Positive("--bookies", "How many bookies are started.", s_default.Bookies);
    private readonly Option<string> _protocol = new("--protocol") { Description = "BookKeeper's protocol.",
        DefaultValueFactory = _ => "3" };
    private readonly Option<int> _entryBytes = Positive("--entry-bytes", "The size of an entry of a ledger.", s_default.EntryBytes);
    private readonly Option<long> _entries = Positive("--entries", "How many entries the ledger that is read has.", s_default.Entries);

    private readonly Option<string> _under = new("--under") { Description = "Where tiers keep old ledgers.",
        DefaultValueFactory = _ => s_default.Under };

    public BenchmarkOptions(IEnumerable<string> scenarios)
    {
        _scenario.Description = $"What to measure (docs/reference/benchmarks.md): {string.Join(", ", scenarios)}.";
        _scenario.AcceptOnlyFromAmong([.. scenarios]);
        _listen.AcceptOnlyFromAmong(TelemetryListener.Kinds);
        _protocol.AcceptOnlyFromAmong("2", "3");
        _under.AcceptOnlyFromAmong(PlaceOfHistory.Names);
        _store.AcceptOnlyFromAmong("folder", "postgres");
        _inFlight.Aliases.Add("--in-flight");
    }

    /// <summary>The command line.</summary>
    /// <param name="run">Measures; returns the exit code.</param>
    public RootCommand Command(Func<BenchmarkArguments, Task<int>> run)
    {
        var command = new RootCommand("Measures one scenario.")
        {
            _scenario, _seconds, _json, _allocations, _listen, _inFlight, _accounts, _fee, _zipf, _nodes, _events, _partitions, _data,
            _zooKeeper, _ensemble, _writeQuorum, _ackQuorum, _bookies, _protocol, _entryBytes, _entries, _under, _rounds, _peers,
            _counts, _heapLimit, _budget, _store, _timeOrdered, _history, _delay, _groups, _crossing, _byPartition, _rateOnly, _idScope,
            _siloWarmUp, _warehouses, _queryEvery,
        };
        command.SetAction((words, _) => run(Read(words)));
        return command;
    }

    /// <summary>What is wrong with options that are each valid; null if nothing is.</summary>
    public static string? MistakeIn(BenchmarkArguments arguments, IScenario scenario) => arguments switch
    {
        { Zipf: not <= MaxZipf } => $"--zipf can be at most {MaxZipf}.",
        { Scenario: "http-transfer" } and ({ Zipf: > 0 } or { Fee: true }) => "http-transfer has no --fee and no --zipf.",
        { Delay.Ticks: > 0, Scenario: not "http-transfer" } => "--delay applies only to http-transfer.",
        { Scenario: not "simulated-overload" } and ({ Zipf: > 0 } or { Fee: true })
            when !arguments.Scenario.EndsWith("transfer", StringComparison.Ordinal) =>
            "--fee and --zipf apply only to the transfer scenarios.",
        { History: not null } when !scenario.TakesHistory =>
            "--history applies only to cold-load, and to command-uniform and transfer in Daybook.Peers.",
        { History: not null } and ({ Zipf: > 0 } or { Fee: true }) => "--history uses each account once: leave out --fee and --zipf.",
        { Accounts: < 2 } when arguments.Scenario == "cold-load" => "cold-load needs at least 2 --accounts.",
        { HeapLimit: not null, Scenario: not ("payments" or "application") } => "--heap-limit applies only to payments and application.",
        { Scenario: not "application" } and ({ Budget: not null } or { Store: not null }) =>
            "--budget and --store apply only to application.",
        { TimeOrdered: true, Scenario: not "payments" } => "--time-ordered applies only to payments.",
        { ByPartition: true, Scenario: not "simulated-application" } => "--by-partition applies only to simulated-application.",
        { QueryEvery: not null, Scenario: not "simulated-application" } => "--query-every applies only to simulated-application.",
        { RateOnly: true, Scenario: not "simulated-application" } => "--rate-only applies only to simulated-application.",
        { Accounts: < 2, Scenario: "simulated-application" } => "simulated-application needs at least 2 --accounts.",
        _ when arguments.Counts.Any(count => count <= 0) => "--count needs numbers greater than 0.",
        { IsTransfer: true } when arguments.Accounts < (arguments.Fee ? 3 : 2) => "Transfers need at least 2 --accounts, or 3 with --fee.",
        _ => AccountGroups.MistakeIn(arguments),
    };

    private BenchmarkArguments Read(ParseResult words) => new()
    {
        Scenario = words.GetRequiredValue(_scenario),
        Seconds = words.GetValue(_seconds),
        Json = words.GetValue(_json),
        Allocations = words.GetValue(_allocations),
        Listen = words.GetRequiredValue(_listen),
        InFlight = words.GetValue(_inFlight) is var clients and > 0 ? clients : null,
        Rounds = words.GetValue(_rounds),
        SiloWarmUp = words.GetValue(_siloWarmUp),
        Peers = words.GetValue(_peers) ?? [],
        Accounts = words.GetValue(_groups) > 0 && words.GetResult(_accounts) is not { Implicit: false }
            ? AccountGroups.DefaultAccounts
            : words.GetValue(_accounts),
        Groups = words.GetValue(_groups),
        IdScope = words.GetValue(_idScope),
        Crossing = words.GetValue(_crossing),
        Fee = words.GetValue(_fee),
        Zipf = words.GetValue(_zipf),
        Warehouses = words.GetValue(_warehouses),
        Nodes = words.GetValue(_nodes),
        ByPartition = words.GetValue(_byPartition),
        QueryEvery = words.GetValue(_queryEvery) is var commands and > 0 ? commands : null,
        RateOnly = words.GetValue(_rateOnly),
        Events = words.GetValue(_events) is var events and > 0 ? events : null,
        Counts = words.GetRequiredValue(_counts),
        HeapLimit = words.GetValue(_heapLimit) is var limit and > 0 ? limit : null,
        Budget = words.GetValue(_budget) is var budget and > 0 ? budget : null,
        Store = words.GetValue(_store),
        TimeOrdered = words.GetValue(_timeOrdered),
        History = words.GetValue(_history) is var history and > 0 ? history : null,
        Delay = TimeSpan.FromMilliseconds(words.GetValue(_delay)),
        Partitions = words.GetValue(_partitions),
        Data = words.GetValue(_data),
        ZooKeeper = words.GetValue(_zooKeeper),
        Ensemble = words.GetValue(_ensemble),
        WriteQuorum = words.GetValue(_writeQuorum),
        AckQuorum = words.GetValue(_ackQuorum),
        Bookies = words.GetValue(_bookies),
        Protocol = words.GetRequiredValue(_protocol)[0] - '0',
        EntryBytes = words.GetValue(_entryBytes),
        Entries = words.GetValue(_entries),
        Under = words.GetRequiredValue(_under),
    };

    private static double? ParseShare(ArgumentResult words)
    {
        var text = words.Tokens[0].Value;
        if (!double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var share))
            words.AddError($"--crossing needs a share from 0 to 1, such as 0.1, not '{text}'.");
        return share;
    }

    private static Option<T> Positive<T>(string name, string description, T byDefault)
        where T : struct, INumber<T> => new(name)
        {
            HelpName = "N",
            Description = description,
            DefaultValueFactory = _ => byDefault,
            CustomParser = words =>
            {
                var text = words.Tokens[0].Value;
                if (!T.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) || number <= T.Zero)
                    words.AddError($"{name} needs a number greater than 0, not '{text}'.");
                return number;
            },
        };
}
