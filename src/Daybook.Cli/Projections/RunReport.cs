using System.CommandLine;
using Daybook.Cli.Reports;
using Daybook.Core.Operations;

namespace Daybook.Cli.Projections;

/// <summary>Prints the status of projections and reactions: a summary, every partition, or JSON.</summary>
internal sealed class RunReport
{
    private readonly Option<bool> _details = new("--details") { Description = "Show every partition, even if it is healthy." };
    private readonly Report<ProjectionRun> _partitions = new(
        ("name", each => each.Name), ("version", each => new Table.Identifier(each.Version)), ("build", each => each.Build),
        ("partition", each => each.Partition),
        ("next record", each => each.Next), ("end", each => each.Head), ("skipped", each => each.Skipped), ("state", each => each.State),
        ("parked at", each => each.ParkedAt), ("retrying at", each => each.RetryingAt),
        ("error", each => each.Error?.ReplaceLineEndings(" ")));

    /// <summary>1 if something is stuck, otherwise 0.</summary>
    public static int ExitCodeOf(IEnumerable<WatchedRun> runs) => runs.Any(run => run.IsStuck) ? 1 : 0;

    public void AddTo(Command command)
    {
        command.Options.Add(_details);
        _partitions.AddTo(command);
    }

    /// <summary>Whether every partition is wanted as text.</summary>
    public bool IsDetailed(ParseResult words) => words.GetValue(_details) && !_partitions.IsJson(words);

    public Task WriteAsync(ParseResult words, IReadOnlyList<WatchedRun> runs, string ifEmpty) =>
        runs.Count == 0 || words.GetValue(_details) || _partitions.IsJson(words)
            ? _partitions.WriteAsync(words, [.. runs.Select(each => each.Run)], ifEmpty)
            : LineWriter.WriteLinesAsync(words.InvocationConfiguration.Output, RunSummary.Of(runs));
}
