using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>A projection or reaction on a partition.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Version">Its version.</param>
/// <param name="Build">Its build.</param>
/// <param name="IsCurrent">Whether readers see it.</param>
/// <param name="Partition">The partition.</param>
/// <param name="State">What it does; null where nobody has reported it.</param>
/// <param name="Next">The offset of the first record that it has not applied.</param>
/// <param name="Head">The offset after the last durable record.</param>
/// <param name="Skipped">How many events operators have left out.</param>
/// <param name="ParkedAt">The position of the event that it waits at; null when it does not, or not because of one.</param>
/// <param name="Error">What is wrong; null for nothing.</param>
internal sealed record ProjectionRun(
    string Name, int Version, int Build, bool IsCurrent, int Partition, string? State, long Next, long Head, int Skipped, string? ParkedAt,
    string? Error)
{
    /// <summary>The state of a reaction that has unread events, and that the partition's owner lacks.</summary>
    public const string Abandoned = nameof(Abandoned);

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(5);

    public static Query<IReadOnlyList<ProjectionRun>> All { get; } =
        Query.OfRunningBook("api/projections", ProjectionRunJson.Default.IReadOnlyListProjectionRun, ListAsync);

    /// <summary>The position of the event that a reaction is retrying; null when there is none.</summary>
    public string? RetryingAt { get; init; }

    /// <summary>The view of its build; null for a reaction, and if it is not known.</summary>
    public string? Order { get; init; }

    /// <inheritdoc cref="ProjectionStatus.OrderReason"/>
    public string? OrderReason { get; init; }

    /// <inheritdoc cref="ProjectionStatus.IsOutOfOrder"/>
    public bool IsOutOfOrder { get; init; }

    /// <summary>Whether it is one of a reaction.</summary>
    public bool IsReaction => Name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal);

    /// <summary>The abandoned reactions of a book, given what is running.</summary>
    public static async Task<List<ProjectionRun>> AbandonedAsync(
        ConsumerRegistry consumers, IEnumerable<ProjectionRun> running, CancellationToken token)
    {
        var found = await consumers.AbandonedAsync(running.Select(run => (run.Name, new PartitionId(run.Partition))), token)
            .ConfigureAwait(false);
        return found.ConvertAll(each => new ProjectionRun(
            each.Reaction, Version: 1, Build: 1, IsCurrent: true, each.Partition.Value, Abandoned, each.State.Next.Value,
            each.State.AbandonedAt!.Value, Skipped: 0, ParkedAt: null, $"It {AbandonedReactions.ProblemOf(new(each.Reaction, 1))}"));
    }

    private static async Task<IReadOnlyList<ProjectionRun>> ListAsync(RunningBook book, QueryArguments _, CancellationToken token)
    {
        var runs = (await book.Watch.LookAsync(token).ConfigureAwait(false)).Report.Projections.Select(Of).ToList();
        if (book.Consumers is not { } consumers)
            return runs;
        try
        {
            var abandoned = AbandonedAsync(consumers, runs, token).WaitAsync(s_patience, TimeProvider.System, token);
            return [.. runs, .. await abandoned.ConfigureAwait(false)];
        }
        catch (Exception e) when (e is DaybookException or TimeoutException)
        {
            return runs; // operators need them during an outage too, which the health check reports
        }
    }

    private static ProjectionRun Of(ProjectionStatus status) => new(
        status.Projection.Name, status.Projection.Version, status.Build, status.IsCurrent, status.Partition.Value, status.State.ToString(),
        status.Checkpoint.Value, status.Head.Value, status.Skipped, status.ParkedAt?.Position.ToString(), status.Problem)
    {
        RetryingAt = status.RetryingAt?.Position.ToString(),
        Order = status.OrderReason is null ? null : status.Order.ToString(),
        OrderReason = status.OrderReason,
        IsOutOfOrder = status.IsOutOfOrder,
    };
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<ProjectionRun>))]
internal sealed partial class ProjectionRunJson : JsonSerializerContext;
