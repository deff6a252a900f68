using System.CommandLine;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;
using Daybook.Jobs;

namespace Daybook.Cli.Jobs;

/// <summary><c>daybook jobs</c>: the background work of a running book.</summary>
internal static class JobsCommand
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (node, report) = (new NodePlace(variable), new Report<JobStatus>(TableOf));
        var command = new Command("jobs", "List the background jobs of a running book. Exits with 1 if any is stuck or cannot be listed.");
        foreach (var option in node.Options)
            command.Options.Add(option);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var book = node.Connect(words);
            var (jobs, notes) = await book.JobsAsync(token).ConfigureAwait(false);
            await report.WriteAsync(words, jobs).ConfigureAwait(false);
            foreach (var note in notes)
                await words.InvocationConfiguration.Error.WriteLineAsync(note).ConfigureAwait(false);
            return notes.Count > 0 || jobs.Any(job => job.IsStuck) ? 1 : 0;
        });
        return command;
    }

    private static IEnumerable<string> TableOf(IReadOnlyCollection<JobStatus> jobs)
    {
        List<(string, Func<JobStatus, object?>)> columns =
        [
            ("job", job => $"{job.Name} {job.Instance}".TrimEnd()), ("partition", job => job.Partition), ("state", StateOf),
            ("progress", ProgressOf), ("last success", job => job.LastSuccess), ("last error at", job => job.LastErrorAt),
            ("reason or last error", job => (job.Reason ?? job.LastError)?.ReplaceLineEndings(" ")),
        ];
        if (jobs.DistinctBy(job => job.Process).Skip(1).Any())
            columns.Insert(2, ("process", job => job.Process));
        return Table.Of(jobs, [.. columns]);
    }

    private static string StateOf(JobStatus job) => job.State.ToString().ToLowerInvariant() +
        (job.NeedsRestart ? ", needs a restart" : job.IsStuck ? $", stuck for {job.StalledFor.TotalSeconds:F0} s" : "");

    private static string? ProgressOf(JobStatus job)
    {
        var count = job.Done is null ? null : job.Total is null ? $"{job.Done:N0}" : $"{job.Done:N0} of {job.Total:N0}";
        return count is null || job.Activity is null ? count ?? job.Activity : $"{job.Activity}, {count}";
    }
}
