using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>Why later releases are not compared with the shapes before a recorded one. The names are recorded.</summary>
internal enum Supersession
{
    /// <summary>The application accepted the change. Releases with the earlier shapes still open.</summary>
    Accepted,

    /// <summary>The book had no value of the type.</summary>
    Unused,
}

/// <summary>A shape with which a release has opened the book. Layout in docs/reference/stored-types.md.</summary>
/// <param name="Kind">The role of the type.</param>
/// <param name="Name">See <see cref="TypeShape.Name"/>.</param>
/// <param name="Id">See <see cref="TypeShape.IdOf"/>.</param>
/// <param name="Text">The shape, or one part of it.</param>
internal sealed record RecordedShape(StoredKind Kind, string Name, string Id, string Text)
{
    /// <summary>The <see cref="ShapeDetails"/>, or one part of them. Null in a record of Daybook 0.2.0, which ignores them.</summary>
    public string? Details { get; init; }

    public Supersession? Supersedes { get; init; }

    /// <inheritdoc cref="TypeShape.Fingerprint"/>
    public long? Fingerprint { get; init; }

    /// <summary>The id of the fold in the <see cref="Fingerprint"/>. Null in a record of Daybook 0.6.0 or earlier.</summary>
    public uint? Fold { get; init; }

    /// <inheritdoc cref="FoldIdentity.LateBound"/>
    public string? LateBound { get; init; }

    /// <inheritdoc cref="TypeShape.HasNamesake"/>
    public bool HasNamesake { get; init; }

    /// <summary>Whether a command or state has replaced a member with an unrelated one since Daybook 0.7.0. Values that earlier versions
    /// have read despite such a change stay readable.</summary>
    public bool Replaces { get; init; }

    /// <summary>How many parts of the text come before this one.</summary>
    public int Part { get; init; }

    /// <summary>Whether another part follows.</summary>
    public bool Continues { get; init; }

    /// <summary>Whether it describes a <see cref="KeyShape"/>, and not a type.</summary>
    public bool IsOfKeys() => Kind >= StoredKind.Keys;

    /// <summary>Whether both describe one shape, as far as is known.</summary>
    public bool IsSame(RecordedShape other) => Id == other.Id && (Details is null || other.Details is null || Details == other.Details);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the text is not a shape.</exception>
    public Shape Parse() => ShapeParser.TryParse(Text) is { } shape && (Details is null || ShapeDetails.TryApply(Details, shape))
        ? shape
        : throw new DaybookException(ErrorCode.Corrupted, $"The recorded shape of '{Name}' is damaged. Restore the book from a backup.");
}

/// <summary>One coordination record of shapes.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Shapes">The shapes, oldest first.</param>
internal sealed record ShapeRecord(int Format, IReadOnlyList<RecordedShape> Shapes)
{
    /// <summary>The records of each <see cref="KeyShape"/>. Releases before 0.6.0 ignore this list, and could not read its kinds.</summary>
    public IReadOnlyList<RecordedShape>? Keys { get; init; }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(ShapeRecord))]
internal sealed partial class ShapeRecordJson : JsonSerializerContext;
