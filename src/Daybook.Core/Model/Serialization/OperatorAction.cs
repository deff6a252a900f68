using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>What an operator has done to a book, as an event of the book itself. States and projections never see it:
/// it must not park another one.</summary>
/// <param name="User">Who did it.</param>
/// <param name="Action">What was asked for, such as <c>retry</c>.</param>
internal sealed record OperatorAction(string User, string Action)
{
    /// <summary>The type name of the events.</summary>
    public const string Type = "daybook.operator-acted.v1";

    /// <summary>The stream that has them all.</summary>
    public static readonly StreamId Stream = new("daybook.operators/actions");

    /// <summary>The projection that it was done to; null for none.</summary>
    public string? Projection { get; init; }

    /// <summary>The partition; null for all.</summary>
    public int? Partition { get; init; }

    /// <summary>The event that was skipped, or the first record that was to be kept or repeated; null for none.</summary>
    public string? Position { get; init; }

    /// <summary>The tenant that was suspended, resumed or deleted; null for none.</summary>
    public string? Tenant { get; init; }

    /// <summary>The process that was to own the partition; null where it was not moved.</summary>
    public string? Process { get; init; }

    /// <summary>The dead letter that was replayed or dropped, as <c>STREAM@VERSION</c>; null for none.</summary>
    public string? Letter { get; init; }

    /// <summary>The stored name of the stream that was redacted or deleted; null for none.</summary>
    [JsonPropertyName("stream")]
    public string? Target { get; init; }

    /// <summary>The versions that were redacted; null for any other action.</summary>
    public IReadOnlyList<long>? Versions { get; init; }

    /// <summary>Why events were redacted; null for any other action.</summary>
    public string? Reason { get; init; }

    /// <summary>The time to which a reaction was rewound; null for none.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>How many events a rewind repeats; null for any other action.</summary>
    public long? Events { get; init; }
}
