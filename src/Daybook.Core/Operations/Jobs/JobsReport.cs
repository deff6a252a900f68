using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Jobs;

namespace Daybook.Core.Operations;

/// <summary>The jobs of the node that is asked, and of every other process that owns a partition.</summary>
/// <param name="Jobs">Those that need attention come first.</param>
/// <param name="Notes">Why jobs are missing from the list.</param>
internal sealed record JobsReport(IReadOnlyList<JobStatus> Jobs, IReadOnlyList<string> Notes)
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(5);

    public static Query<JobsReport> All { get; } =
        Query.OfRunningBook("api/jobs", JobsJson.Default.JobsReport, (book, _, token) => CollectAsync(book, token));

    private static async Task<JobsReport> CollectAsync(RunningBook book, CancellationToken cancellationToken)
    {
        var local = book.Local;
        var partitions = local is { Node.Network: null } or { Storage.Value: null } ? []
            : (await book.Watch.LookAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions;
        var others = await Task.WhenAll(partitions.Where(each => local?.Node.Owns(each.Partition) != true)
            .DistinctBy(each => each.OwnedBy).Select(each => AskAsync(book, each, cancellationToken))).ConfigureAwait(false);
        var own = local is null ? [] : JobsQuery.StatusOf(local.Jobs, local.Engine.Consumers.Status);
        var jobs = others.SelectMany(other => other.Jobs).Concat(own)
            .OrderByDescending(job => (job.IsStuck, job.IsStuck && job.IsCritical)).ThenByDescending(job => job.State >= JobState.Waiting)
            .ThenByDescending(job => job.DeadLetters > 0)
            .ThenBy(job => job.Name, StringComparer.Ordinal).ThenBy(job => job.Instance, StringComparer.Ordinal)
            .ThenBy(job => job.Partition);
        return new([.. jobs], [.. others.SelectMany(other => other.Notes)]);
    }

    private static async Task<JobsReport> AskAsync(RunningBook book, PartitionStatus owned, CancellationToken cancellationToken)
    {
        if (owned.OwnedBy is null)
            return new([], ["Some partitions have no owner that responds, so their jobs are not listed."]);
        try
        {
            var asking = book.QueryAsync(new JobsQuery(owned.Partition), cancellationToken);
            return new(await asking.WaitAsync(s_timeout, book.Time, cancellationToken).ConfigureAwait(false), []);
        }
        catch (Exception e) when (e is DaybookException or TimeoutException)
        {
            return new([], [$"The jobs of {owned.OwnedBy} are not listed: {e.Message}"]);
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(JobsReport))]
internal sealed partial class JobsJson : JsonSerializerContext;
