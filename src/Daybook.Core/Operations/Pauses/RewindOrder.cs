using System.Globalization;

namespace Daybook.Core.Operations;

/// <summary>A rewind as an operator has asked for it. Exactly one of the time and the position must be set.</summary>
/// <param name="Reaction">The name of the reaction, with or without its prefix.</param>
/// <param name="Since">The time of the first events to repeat.</param>
/// <param name="Position">The position of the first event to repeat.</param>
/// <param name="DryRun">Whether to count only.</param>
/// <param name="Events">The count that the operator has seen and confirmed. All but a dry run need it.</param>
internal sealed record RewindOrder(string Reaction, string? Since = null, string? Position = null, bool DryRun = false, long? Events = null)
{
    /// <summary>Whether it includes the events from before the reaction's start, and those that were skipped.</summary>
    public bool IncludeUnhandled { get; init; }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the order is incomplete or malformed.</exception>
    public Task<RewindPreview> PreviewAsync(ConsumerControl control, CancellationToken cancellationToken) => (Since, Position) switch
    {
        _ when string.IsNullOrEmpty(Reaction) => throw Invalid("Specify the reaction to rewind."),
        ({ } text, null) => TimeText.Read(text) is { } time
            ? control.PreviewRewindAsync(Reaction, time.Instant, cancellationToken)
            : throw Invalid($"'{text}' is not a valid time. Use the form 2026-12-22T06:30:00Z."),
        (null, { } text) => Daybook.Position.TryParse(text, out var position)
            ? control.PreviewRewindAsync(Reaction, position, cancellationToken)
            : throw Invalid($"'{text}' is not a position. Write partition and offset as in 2@57."),
        _ => throw Invalid("Specify either the time or the position of the first event to repeat."),
    };

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the operator has confirmed another count.</exception>
    public void RequireConfirmed(long events)
    {
        if (Events != events)
            throw Invalid(Events is null ? "Make a dry run first, and confirm its number of events. Nothing was changed."
                : $"The rewind would now repeat {EventsOf(events)}, not {Events}, so nothing was changed. Make another dry run.");
    }

    /// <param name="preview">What this rewind adds.</param>
    /// <param name="pending">How many events earlier rewinds have yet to repeat; null if that is not known.</param>
    public string Describe(RewindPreview preview, long? pending) =>
        $"'{preview.Reaction}' {(DryRun ? "would get" : "is rewound. When you resume it, it gets")} " +
        $"{EventsOf(preview.Events + (pending ?? 0))} again." +
        pending switch
        {
            null => " An earlier rewind may add to that, because a process of an earlier release cannot count its events.",
            > 0 => $" That includes {EventsOf(pending.Value)} of an earlier rewind, which a later one does not undo.",
            _ => "",
        } +
        (preview.IsTruncated ? " Earlier events were truncated, and cannot be repeated." : "");

    private static string EventsOf(long events) =>
        events == 1 ? "1 event" : string.Create(CultureInfo.InvariantCulture, $"{events:N0} events");

    private static DaybookException Invalid(string message) => new(ErrorCode.InvalidArgument, message);
}
