using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;
using Daybook.Jobs;
using Daybook.Terminals;

namespace Daybook.Cli.Jobs;

/// <summary><c>daybook jobs</c>: the background work of a running book.</summary>
internal static class JobsCommand
{
    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Create(Func<string, string?> variable)
    {
        var (node, report) = (new NodePlace(variable), new Report<JobStatus>(TextOf));
        var command = new Command("jobs", "List the background jobs of a running book. Exits with 1 if any is stuck or cannot be listed.");
        report.AddTo(command);
        return command.Runs(node, async (book, words, token) =>
        {
            var (jobs, notes) = await book.JobsAsync(token).ConfigureAwait(false);
            await report.WriteAsync(words, jobs).ConfigureAwait(false);
            foreach (var note in notes)
                await words.InvocationConfiguration.Error.WriteLineAsync(note).ConfigureAwait(false);
            return notes.Count > 0 || jobs.Any(job => job.IsStuck) ? 1 : 0;
        });
    }

    /// <summary>The reasons come last, where a terminal keeps them in view.</summary>
    private static IEnumerable<string> TextOf(IReadOnlyCollection<JobStatus> jobs) =>
    [
        .. TableOf(jobs), "",
        .. jobs.Where(job => job.IsStuck || job.Reason is not null).Select(job => TerminalText.Escape(
            (job.IsStuck ? $"{job.Title()} {job.Problem()}" : $"{job.Title()}: {job.Reason}").ReplaceLineEndings(" "))),
        $"Stuck: {jobs.Count(job => job.IsStuck)} of {jobs.Count} jobs.",
    ];

    /// <summary>The idle partitions of a job share a row, unless they have had an error.</summary>
    private static IEnumerable<string> TableOf(IReadOnlyCollection<JobStatus> jobs)
    {
        var rows = jobs.GroupBy(
            job => (job.Name, job.Instance, job.Process,
                job is { State: JobState.Idle, LastError: null, DeadLetters: 0, Partition: >= 0 } ? null : job),
            (_, same) => new Row(same.MaxBy(job => job.LastSuccess)!, same.Count()));
        List<(string, Func<Row, object?>)> columns =
        [
            ("job", row => $"{row.Job.Name} {row.Job.Instance}".TrimEnd()),
            ("partition", row => row.Count > 1 ? $"{row.Count} partitions" : row.Job.Partition), ("state", row => StateOf(row.Job)),
            ("progress", row => ProgressOf(row.Job)), ("last success", row => row.Job.LastSuccess),
            ("last error at", row => row.Job.LastErrorAt), ("last error", row => ErrorOf(row.Job)),
        ];
        if (jobs.DistinctBy(job => job.Process).Skip(1).Any())
            columns.Insert(2, ("process", row => row.Job.Process));
        return Table.Of(rows, [.. columns]);
    }

    private static string? ErrorOf(JobStatus job) =>
        job.Reason is not null ? "see below" : job.DeadLetters > 0 ? $"gave up; dead letters: {job.DeadLetters}" : job.LastError;

    private static string StateOf(JobStatus job) => job.State.ToString().ToLowerInvariant() +
        (job.NeedsRestart ? ", needs a restart" : job.IsStuck ? $", stuck for {job.StalledFor.TotalSeconds:F0} s" : "");

    private static string? ProgressOf(JobStatus job)
    {
        var count = job.Done is null ? null : job.Total is null ? $"{job.Done:N0}" : $"{job.Done:N0} of {job.Total:N0}";
        return count is null || job.Activity is null ? count ?? job.Activity : $"{job.Activity}, {count}";
    }

    private sealed record Row(JobStatus Job, int Count);
}
