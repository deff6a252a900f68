using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>
/// Finds the stored values of one type that a newer release has written, and that the running one would misread. That happens after a
/// rollback, in a hotfix, and during a rolling deploy. Safe for many threads.
/// </summary>
/// <param name="code">The type in the running release.</param>
/// <param name="newer">The shapes that it does not descend from.</param>
/// <param name="older">The shapes whose values it was admitted to read.</param>
internal sealed class ValueGuard(TypeShape code, NewerShape[] newer, Shape[] older)
{
    private readonly bool _hasChanges = Array.Exists(newer, shape => shape.Changes.Length > 0);

    /// <param name="code">The type in the running release.</param>
    /// <param name="records">Its recorded shapes, oldest first.</param>
    /// <param name="known">The changes that the application accepts.</param>
    /// <returns>Null if the type reads all values, as it does in the newest release.</returns>
    public static ValueGuard? Of(TypeShape code, List<RecordedShape> records, KnownShapes known)
    {
        records = records[Math.Max(0, records.FindLastIndex(shape => shape.Supersedes == Supersession.Unused))..];
        var own = code.ToRecord();
        var age = records.FindIndex(shape => shape.IsSame(own) && shape.Fingerprint == own.Fingerprint) is >= 0 and var first
            ? first
            : records.Count;
        var accepted = records.FindLastIndex(shape => shape.Supersedes is not null && records.FindIndex(shape.IsSame) <= age);
        var before = new ShapeHistory(records[..age]);
        var isForeign = records.Index().Where(each => records.FindIndex(each.Item.IsSame) == each.Index && !each.Item.IsSame(own))
            .ToLookup(each => records.FindLastIndex(each.Item.IsSame) > accepted && !known.IsAccepted(code.Name, each.Item.Id)
                && (each.Index > age || (code.Kind != StoredKind.State && before.WasRolledBack(each.Index))));
        NewerShape[] newer =
        [
            .. isForeign[true].Select(each => new NewerShape(each.Item, code, isSuccessor: each.Index > age))
                .Where(shape => shape.HasAdditions || shape.Changes.Length > 0),
        ];
        return newer.Length == 0 ? null : new(code, newer, [.. isForeign[false].Select(each => each.Item.Parse())]);
    }

    /// <returns>The cause and the remedy; null if the value keeps its meaning.</returns>
    public string? WhyUnreadable(ReadOnlySpan<byte> body)
    {
        var isOwn = BodyMatch.Is(code.Shape, body);
        if ((isOwn && !_hasChanges) || AffectedValues.TryParse(body) is not { } value)
            return null;
        var isOld = !isOwn && IsOld(body);
        foreach (var writer in newer)
        {
            var why = BodyMatch.Is(writer.Shape, body, anyEnum: true) ? ChangeIn(value, writer, isOwn, isOld) : null;
            if ((why ?? (isOwn || isOld ? null : AdditionIn(value, writer))) is { } cause)
                return Explain(cause, writer);
        }
        return null;
    }

    /// <summary>The same for a value that a custom serializer has read from another format than JSON.</summary>
    /// <param name="body">The stored form.</param>
    /// <param name="value">What was read from it.</param>
    /// <param name="rewrite">Serializes the value again.</param>
    public string? WhyUnreadable(ReadOnlySpan<byte> body, object value, Func<byte[]> rewrite)
    {
        if (code.Shape.Source?.TryWrite(value) is { } json && JsonElement.Parse(json) is var read
            && Array.Find(newer, writer => AdditionIn(read, writer) is not null) is { } adding)
            return Explain(AdditionIn(read, adding)!, adding);
        // A value of an older shape is written differently too, and so is each value of a serializer that salts.
        return older.Length == 0 && rewrite() is var again && !body.SequenceEqual(again) && again.AsSpan().SequenceEqual(rewrite())
            ? Explain("It has other members than this release writes.", newer[0])
            : null;
    }

    private bool IsOld(ReadOnlySpan<byte> body)
    {
        foreach (var shape in older)
        {
            if (BodyMatch.Is(shape, body))
                return true;
        }
        return false;
    }

    /// <summary>If the same JSON has another meaning in the two releases, nothing tells which one has written it.</summary>
    private static string? ChangeIn(JsonElement value, NewerShape writer, bool isOwn, bool isOld) => Array.Find(writer.Changes,
        change => (change.Effect is ShapeEffect.Meaning or ShapeEffect.Misread || !(isOld || (isOwn && ShowsInOwn(change))))
            && change.Affects(writer.Shape, value))?.Cause;

    /// <summary>Whether the code's own values have the sign of a change too. A quoted number is written back without its quotes.</summary>
    private static bool ShowsInOwn(ShapeChange change) =>
        change is { Sign: ShapeSign.Value } or { Sign: ShapeSign.Unfit, Code.Facts.Quoted: true };

    private string? AdditionIn(JsonElement value, NewerShape writer) =>
        UnreadMembers.In(value, code.Shape, writer.Shape).Find(member => member.Value == UnreadValue.Significant).Path is { } path
            ? $"It has '{path}', which this release lacks."
            : null;

    private string Explain(string cause, NewerShape writer) =>
        $"This release would misread the {code} in a shape that a newer release has stored. {cause} Deploy a release that can read it. " +
        $"To read such values anyway, call AcceptShape(\"{code.Name}\", \"{writer.Id}\") on the builder.";
}
