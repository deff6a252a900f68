using System.CommandLine;
using Daybook.Cli;

namespace Daybook.Dashboard.Tests.Costs;

/// <summary>The commands of the tool, on a running node and on a closed folder. They run in this order, after the first backup.</summary>
internal static class ToolCases
{
    /// <summary>Commands that are not run, with the reason.</summary>
    public static IReadOnlyList<(string Reason, string[] Commands)> NotMeasured { get; } =
    [
        ("They open no book.",
            ["schema", "completion", "complete", "plugins sign", "keys copy", "backups list", "backups drop", "servers"]),
        ("It opens no ledgers.", ["copy separate"]),
        ("They need bookies.", ["ledgers show", "ledgers replicate"]),
        ("They change only rows of PostgreSQL.",
            ["failover no-loss", "failover accept-loss", "projections switch", "projections back", "projections drop"]),
        ("They need PostgreSQL, and copy or replay all events.", ["promote", "import marten", "projections rebuild", "projections verify"]),
        ("They read only what they write.", ["bench", "plugins record replace"]),
    ];

    public static IReadOnlyList<CostCase> All { get; } =
    [
        Closed("backup --to {backups}"),
        .. Both("status"), .. Both("leases list", 1), .. Both("upgrade status"), .. Both("upgrade finalize"),
        .. Both("streams list"), .. Both("streams list stock/tea"), .. Both("streams list --tenant north"),
        .. Both("streams read stock/tea"), .. Both("events tail"),
        .. Both("events find --type shop.taken.v1"), .. Both("events find --tenant north"), .. Both("events find --text creditCard"),
        .. Both("aggregates show stock/tea --app {app}"), .. Both("aggregates diff stock/tea 1 2 --app {app}", 1),
        .. Both("aggregates as-of {time} stock/tea --app {app}"),
        .. Both("outcome {command}"), .. Both("rejections stock/tea"), .. Both("timeline sought"),
        .. Both("transactions list"), .. Both("transactions show 0.1.1", 1), Running("transactions resolve"),
        .. Both("tenants list"), .. Both("tenants list north"), Running("tenants suspend north"), Running("tenants resume north"),
        .. Both("dead-letters list", 1), Running("dead-letters replay picky", 1), Running("dead-letters drop picky --all"),
        .. Both("side-effects status"), Closed("side-effects on"),
        Running("jobs"), Running("reactions list", 1), Closed("reactions retire removed"),
        Running("reactions pause picky"), .. Both("pauses"), Recent("reactions rewind picky --position {position} --yes"),
        Running("reactions resume picky"), Closed("reactions pause picky"), Closed("reactions resume picky"),
        Running("projections pause levels"), Running("projections resume levels"), Running("documents show stock tea"),
        Running("subscriptions list"), Closed("subscriptions retire unused"),
        Running("projections status", 1), Running("projections accept levels"),
        Parked("projections retry levels {partition}"), Parked("projections unpark levels"), Parked("projections skip levels {position}"),
        Running("plugins list"), Closed("plugins record show"), Closed("plugins record remove --yes"),
        Closed("ledgers list"), Closed("doctor", 1), Closed("repair"), Closed("verify"),
        Closed("export --to {all}"), Closed("export --tenant north --to {north}"),
        Closed("restore --from {backups} --book {restored}"),
        .. OnCopies(
            Running("redact firm/acme 1 --field method --reason test --yes"), Running("tenants delete north --yes --force"),
            Running("aggregates delete firm/acme --yes --force"),
            Closed("import jsonl --from {north}"), Closed("copy adopt --under {backups}"),
            Closed("repartition --to {larger} --partitions 3 --allow-repeats"), Closed("delete --id {id} --yes")),
    ];

    public static IEnumerable<string> Commands() => NamesBelow(DaybookTool.Create(_ => null, null));

    private static IEnumerable<string> NamesBelow(Command parent) => parent.Subcommands.SelectMany(
        command => command.Subcommands.Count == 0 ? [command.Name] : NamesBelow(command).Select(name => $"{command.Name} {name}"));

    private static CostCase Running(string line, int highestCode = 0) => new(line, book => book.RunToolAsync(line, highestCode));

    private static CostCase Closed(string line, int highestCode = 0) => Running(line, highestCode) with { IsClosed = true };

    private static CostCase[] Both(string line, int highestCode = 0) => [Running(line, highestCode), Closed(line, highestCode)];

    private static CostCase[] OnCopies(params CostCase[] cases) => Array.ConvertAll(cases, each => each with { IsOnCopy = true });

    /// <summary>Its position is that of a new event.</summary>
    private static CostCase Recent(string line) => Running(line) with
    {
        Prepare = async book => book.Values["position"] = $"{(await BookContent.AcceptAsync(book.Book, new Order("coffee", 1))).Position}",
    };

    private static CostCase Parked(string line) => new(line, async book =>
    {
        await book.RunToolAsync(line, 0);
        await Wait.UntilAsync(() => !BookContent.IsParked(book), "the projection continues");
        await book.SettleAsync();
    })
    {
        IsOnCopy = true, Prepare = BookContent.ParkAsync,
    };
}
