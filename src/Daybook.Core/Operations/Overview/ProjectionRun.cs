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

    private static async Task<IReadOnlyList<ProjectionRun>> ListAsync(RunningBook book, QueryArguments _, CancellationToken token) =>
        [.. (await book.Watch.LookAsync(token).ConfigureAwait(false)).Report.Projections.Select(Of)];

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
