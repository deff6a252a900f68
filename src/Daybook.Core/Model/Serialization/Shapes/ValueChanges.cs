namespace Daybook.Core.Model;

/// <summary>How a type has changed since a command or snapshot that names its shape was written. Safe for many threads.</summary>
/// <param name="all">The changes that would go unnoticed.</param>
/// <param name="shapes">The shapes that they were found in.</param>
internal sealed class ValueChanges(ShapeChange[] all, Shape[] shapes)
{
    public static ValueChanges None { get; } = new([], []);

    public ShapeChange[] All => all;

    /// <param name="records">The shapes of the type, oldest first.</param>
    /// <param name="wrote">Whether a shape may have written the value.</param>
    /// <param name="code">The type that reads it.</param>
    /// <param name="replaces">See <see cref="RecordedShape.Replaces"/>.</param>
    public static ValueChanges Of(List<RecordedShape> records, Predicate<RecordedShape> wrote, TypeShape code, bool replaces = false)
    {
        if (records.FindAll(wrote).TrueForAll(code.ToRecord().IsSame))
            return None;
        var history = new ShapeHistory(records);
        var ranBefore = records.Exists(shape => shape.Id == code.Id && shape.Details is null);
        bool Counts(ShapeChange change, RecordedShape writer) => wrote(writer) && change.Effect != ShapeEffect.SomeUnreadable
            && (replaces || !change.IsUnrelated)
            && !(ranBefore && change.WasTolerated && writer.Details is null)
            // The code's own values have the same id, and such a sign cannot tell them apart.
            && !(writer.Id == code.Id && writer.Fingerprint >> 32 == code.Fingerprint >> 32
                && change.Sign is ShapeSign.Value or ShapeSign.Has or ShapeSign.Is);
        return new([.. history.ChangesOf(code).Where(change => Counts(change, records[change.Origin]))], history.Shapes);
    }

    /// <summary>The changes that affect one value. A changed enum affects all.</summary>
    public ShapeChange[] In(ReadOnlySpan<byte> body) => all.Length > 0 && AffectedValues.TryParse(body) is { } value
        ? Array.FindAll(all, change => change.Effect == ShapeEffect.Meaning || change.Affects(shapes[change.Origin], value))
        : all;
}
