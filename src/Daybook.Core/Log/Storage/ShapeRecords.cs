using System.Globalization;
using System.Text.Json;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>
/// The coordination records <c>shapes/0</c>, <c>shapes/1</c> and so on, which hold the shapes of the application's types. A record never
/// changes. Creating the next one succeeds for one process only, so two releases cannot miss each other.
/// Layout in docs/reference/stored-types.md.
/// </summary>
/// <param name="Shapes">All shapes, oldest first.</param>
/// <param name="Count">The number of records.</param>
internal sealed record ShapeRecords(IReadOnlyList<RecordedShape> Shapes, int Count)
{
    private const int NewestFormat = 1;

    // JSON writes a character as up to six bytes, and a record has at most 64 KiB.
    private const int RecordChars = 9000;
    private const int PartChars = 4000;
    private const int CharsAroundText = 40;

    /// <inheritdoc cref="KnownShapes.Categories"/>
    public Dictionary<string, int> Categories { get; private init; } = [];

    /// <summary>The records of each <see cref="KeyShape"/>, oldest first.</summary>
    public IReadOnlyList<RecordedShape> Keys { get; private init; } = [];

    /// <exception cref="DaybookException">A record is damaged, or of a later format.</exception>
    public static async ValueTask<ShapeRecords> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var (parts, categories, count) = (new List<RecordedShape>(), new Dictionary<string, int>(), 0);
        for (; await coordinator.ReadAsync(KeyOf(count), cancellationToken).ConfigureAwait(false) is { } record; count++)
        {
            var shapes = Parse(record);
            parts.AddRange(shapes);
            foreach (var state in shapes.Where(shape => shape.Kind == StoredKind.State))
                categories.TryAdd(state.Name, count);
        }
        var byKind = Join(parts).ToLookup(shape => shape.IsOfKeys());
        return new([.. byKind[false]], count) { Categories = categories, Keys = [.. byKind[true]] };
    }

    /// <summary>These records, or all that the book has now if one was added.</summary>
    public async ValueTask<ShapeRecords> RefreshAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        await coordinator.ReadAsync(KeyOf(Count), cancellationToken).ConfigureAwait(false) is null
            ? this
            : await ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);

    /// <returns>False if another process has added a record since these were read.</returns>
    public async ValueTask<bool> TryAddAsync(
        ICoordinator coordinator, IEnumerable<RecordedShape> added, CancellationToken cancellationToken)
    {
        foreach (var (index, shapes) in Pack(added.SelectMany(Split)).Index())
        {
            var keys = shapes.FindAll(shape => shape.IsOfKeys());
            var record = new ShapeRecord(NewestFormat, shapes.FindAll(shape => !shape.IsOfKeys()))
            {
                Keys = keys.Count == 0 ? null : keys,
            };
            var bytes = JsonSerializer.SerializeToUtf8Bytes(record, ShapeRecordJson.Default.ShapeRecord);
            if (await coordinator.TryWriteAsync(KeyOf(Count + index), bytes, null, cancellationToken).ConfigureAwait(false) is null)
                return false;
        }
        return true;
    }

    private static string KeyOf(int number) => string.Create(CultureInfo.InvariantCulture, $"{BookKeys.Shapes}/{number}");

    private static IEnumerable<RecordedShape> Split(RecordedShape shape)
    {
        var count = (Math.Max(shape.Text.Length, shape.Details?.Length ?? 0) + PartChars - 1) / PartChars;
        return Enumerable.Range(0, count).Select(part => shape with
        {
            Text = PartOf(shape.Text, part),
            Details = shape.Details is null ? null : PartOf(shape.Details, part),
            Part = part,
            Continues = part + 1 < count,
        });
    }

    private static string PartOf(string text, int part) =>
        text[Math.Min(part * PartChars, text.Length)..Math.Min((part + 1) * PartChars, text.Length)];

    /// <summary>Leaves out a shape whose writer ended before its last part. The next opening writes it again.</summary>
    private static IEnumerable<RecordedShape> Join(List<RecordedShape> parts)
    {
        var begun = new Dictionary<(string Id, int Part), (string? Text, string? Details)>();
        foreach (var part in parts)
        {
            var before = begun.GetValueOrDefault((part.Id, part.Part));
            var (text, details) = (before.Text + part.Text, part.Details is null ? null : before.Details + part.Details);
            if (part.Continues)
                begun[(part.Id, part.Part + 1)] = (text, details);
            else
                yield return TypeShape.IdOf(text) == part.Id ? part with { Text = text, Details = details, Part = 0 }
                    : throw VersionedRecord.Damaged(BookKeys.Shapes, $"The shape of '{part.Name}' does not match its id.");
        }
    }

    private static IEnumerable<List<RecordedShape>> Pack(IEnumerable<RecordedShape> parts)
    {
        var (record, chars) = (new List<RecordedShape>(), 0);
        foreach (var part in parts)
        {
            var size = part.Name.Length + part.Text.Length + (part.Details?.Length ?? 0) + CharsAroundText;
            if (record.Count > 0 && chars + size > RecordChars)
            {
                yield return record;
                (record, chars) = ([], 0);
            }
            record.Add(part);
            chars += size;
        }
        if (record.Count > 0)
            yield return record;
    }

    private static List<RecordedShape> Parse(CoordinationRecord record)
    {
        var parsed = VersionedRecord.Parse(record.Key, record.Value.Span, NewestFormat, ShapeRecordJson.Default.ShapeRecord);
        List<RecordedShape>? shapes =
            parsed is { Format: NewestFormat, Shapes: not null } ? [.. parsed.Shapes, .. parsed.Keys ?? []] : null;
        return shapes is not null && shapes.TrueForAll(shape => shape is { Name: not null, Id: not null, Text: not null })
            ? shapes
            : throw VersionedRecord.Damaged(record.Key, "It holds no shapes.");
    }
}
