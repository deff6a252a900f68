using System.CommandLine;
using System.CommandLine.Parsing;
using System.Net;

namespace Daybook.Bookie.CommandLine;

/// <summary>What a bookie is to serve, and where.</summary>
internal sealed record BookieArguments
{
    /// <summary>The ZooKeeper of its cluster; null for none.</summary>
    public required string? ZooKeeper { get; init; }

    public required string Data { get; init; }

    public required int Port { get; init; }

    public required IPAddress Host { get; init; }

    public required string LedgersRoot { get; init; }

    public required bool Format { get; init; }

    /// <summary>The free space that it leaves, in bytes; null for its own measure.</summary>
    public required long? MinFree { get; init; }

    /// <summary>How often it looks for deleted ledgers; zero for never.</summary>
    public required TimeSpan GarbageInterval { get; init; }

    public required long LogBytes { get; init; }

    public required int MaxFrame { get; init; }

    public required bool ReplaceLostData { get; init; }

    public required bool ClearLimbo { get; init; }

    public required BookieSecurity Security { get; init; }

    /// <summary>Has a command serve as its options say.</summary>
    public static void AddTo(Command command, Func<BookieArguments, Task<int>> serve)
    {
        var zooKeeper = new Option<string?>("--zk") { HelpName = "HOST:PORT,…[/CHROOT]", Description = "The ZooKeeper of the cluster." };
        var alone = new Option<bool>("--no-zk") { Description = "Without ZooKeeper: no registration, no identity, no garbage collection." };
        var data = new Option<string>("--data") { HelpName = "FOLDER", Description = "The folder for the bookie's data.", Required = true };
        var port = Validated.Number("--port", "N", "Where it listens.", 1, ushort.MaxValue);
        port.Required = true;
        var host = new Option<IPAddress>("--host")
        {
            HelpName = "ADDRESS", Description = "The address to listen on and to register.", DefaultValueFactory = _ => IPAddress.Loopback,
            CustomParser = Address,
        };
        var trusted = new Option<bool>("--trusted-network")
        {
            Description = "Allow a --host beyond loopback without --certificate. Whoever reaches it can read and overwrite the data.",
        };
        var root = Validated.LedgersRoot();
        var format = new Option<bool>("--format") { Description = "Create the cluster in ZooKeeper if it does not exist yet." };
        var minFree = Validated.Number("--min-free", "BYTES",
            "Reject writes below this much free space. Default: 1 GiB or 2 %, whichever is less.", 0,
            long.MaxValue / 2);
        var garbage = Validated.Number("--gc-seconds", "N", "How often to look for deleted ledgers: 60 by default, 0 for never.", 0,
            86_400);
        var log = Validated.Number("--log-bytes", "N", "The size of a log ledger: 256 MiB by default.", 1, 1L << 40);
        var frame = Validated.Number("--max-frame", "BYTES", "The maximum protocol frame size: 5 MiB by default.", 1024, 8 * 1024 * 1024);
        var replace = new Option<bool>(
            "--replace-lost-data")
            { Description = "Start with an empty folder although this bookie once had data; see docs/internals/bookie.md." };
        var clear = new Option<bool>("--clear-limbo") { Description = "Leave limbo; fails while entries are still missing." };
        Option[] all = [zooKeeper, alone, data, port, host, trusted, root, format, minFree, garbage, log, frame, replace, clear];
        foreach (var option in all)
            command.Add(option);
        var security = new SecurityOptions();
        security.AddTo(command);
        security.RequireBeyondLoopback(command, host, trusted);
        command.Validators.Add(words =>
        {
            if (words.GetResult(zooKeeper) is null != words.GetValue(alone))
                words.AddError("Specify the cluster's ZooKeeper with --zk, or start a single bookie with --no-zk.");
            if (words.GetValue(alone) && (words.GetValue(format) || words.GetValue(replace) || words.GetValue(clear)))
                words.AddError("--format, --replace-lost-data and --clear-limbo need --zk.");
            if (words.GetValue(replace) && words.GetValue(clear))
                words.AddError("--replace-lost-data and --clear-limbo cannot be used together.");
        });
        command.SetAction((words, _) => serve(new BookieArguments
        {
            ZooKeeper = words.GetValue(zooKeeper),
            Data = Path.GetFullPath(words.GetRequiredValue(data)),
            Port = (int)words.GetValue(port)!.Value,
            Host = words.GetRequiredValue(host),
            LedgersRoot = words.GetRequiredValue(root),
            Format = words.GetValue(format),
            MinFree = words.GetValue(minFree),
            GarbageInterval = TimeSpan.FromSeconds(words.GetValue(garbage) ?? 60),
            LogBytes = words.GetValue(log) ?? 256L * 1024 * 1024,
            MaxFrame = (int)(words.GetValue(frame) ?? BookKeeper.Wire.Frames.DefaultMaxSize),
            ReplaceLostData = words.GetValue(replace),
            ClearLimbo = words.GetValue(clear),
            Security = security.Read(words),
        }));
    }

    private static IPAddress? Address(ArgumentResult words)
    {
        var text = words.Tokens[0].Value;
        if (text == "localhost")
            return IPAddress.Loopback;
        if (!IPAddress.TryParse(text, out var address))
            words.AddError($"--host needs an address of this machine, not '{text}'.");
        return address;
    }
}
