using System.Globalization;

namespace Daybook;

/// <summary>What the deletion of aggregates removes from a book, and what stays. <see cref="ToString"/> gives it as text.</summary>
public sealed record DeletionReport
{
    /// <summary>The aggregates that are deleted, ordered by stream.</summary>
    public required IReadOnlyList<DeletedStream> Aggregates { get; init; }

    /// <summary>Their events that stay in other streams because of tags. Delete those aggregates too, or redact the events first.</summary>
    public required IReadOnlyList<KeptCopies> Copies { get; init; }

    /// <summary>Sentences that say what else stays.</summary>
    public required IReadOnlyList<string> Remains { get; init; }

    /// <summary>
    /// The work that goes with the aggregates, counted by kind and described as text: dead letters, parked events, outbox commands, and
    /// the timers whose commands need them.
    /// </summary>
    public IReadOnlyList<string> Removed { get; init; } = [];

    /// <summary>Sentences that name the copies that Daybook cannot reach, and what <see cref="RemovalOptions.Force"/> passes over.
    /// </summary>
    public IReadOnlyList<string> Unreachable { get; init; } = [];

    /// <summary>Returns the report as lines of text, as the tool and the dashboard show it.</summary>
    public override string ToString() => string.Join('\n', Aggregates.Select(each => $"Deletes {each}")
        .Concat(Removed.Select(line => $"Also removed: {line}"))
        .Concat(Copies.Select(each => $"{each}").Concat(Remains).Select(line => $"Stays: {line}"))
        .Concat(Unreachable.Select(line => $"Not reached: {line}")));
}

/// <summary>What the book has of an aggregate that is to be deleted.</summary>
public sealed record DeletedStream
{
    /// <summary>The aggregate's stream.</summary>
    public required StreamId Stream { get; init; }

    /// <summary>Whether an earlier call has deleted the aggregate. Its <see cref="Version"/> is then 0, and all steps repeat.</summary>
    public bool WasDeleted { get; init; }

    /// <summary>The stream's version: the number of its events, including those that set timers.</summary>
    public long Version { get; init; }

    /// <summary>The number of its snapshots in the journal.</summary>
    public long Snapshots { get; init; }

    /// <summary>The number of its pending timers.</summary>
    public long Timers { get; init; }

    /// <summary>The number of recorded rejections and conflicts that name it.</summary>
    public long Rejections { get; init; }

    /// <summary>Returns the stream and its counts as one sentence.</summary>
    public override string ToString() => WasDeleted ? $"{Stream} again." : string.Create(CultureInfo.InvariantCulture,
        $"{Stream}. Events: {Version}. Snapshots: {Snapshots}. Timers: {Timers}. Rejections: {Rejections}.");
}

/// <summary>Tagged events of a deleted aggregate that stay, because they also belong to another aggregate.</summary>
public sealed record KeptCopies
{
    /// <summary>The stream that keeps the events.</summary>
    public required StreamId Stream { get; init; }

    /// <summary>The deleted aggregate.</summary>
    public required StreamId Of { get; init; }

    /// <summary>The number of events.</summary>
    public long Events { get; init; }

    /// <summary>Returns both streams and the count as one sentence.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Stream} keeps its copies of the events of {Of}: {Events}.");
}
