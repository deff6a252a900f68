using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>The role in which a book stores a type. The names are recorded.</summary>
internal enum StoredKind
{
    Event = 1,
    Result,
    Command,
    State,

    /// <summary>The keys of a category's aggregates. This kind and those after it describe a <see cref="KeyShape"/>.</summary>
    Keys,

    /// <summary>The categories of an event's tags.</summary>
    Tags,

    /// <summary>The categories of an event's data subjects.</summary>
    Subjects,

    /// <summary>The keys of a category's data subjects.</summary>
    SubjectKeys,

    /// <summary>The types and state names of Orleans grains.</summary>
    Grains,

    /// <summary>Two categories that a handler of an earlier release took under one key, so that either may hold the other's timers.
    /// </summary>
    Twins,

    /// <summary>The <see cref="NamedAggregates"/> of a command.</summary>
    Aggregates,
}

/// <summary>The shape of one of the application's types, derived on first use.</summary>
/// <param name="kind">Its role.</param>
/// <param name="name">Its stored name: that of an event, the category of a state, or else the full name of the type.</param>
/// <param name="type">The type.</param>
/// <param name="json">How it is written.</param>
internal sealed class TypeShape(StoredKind kind, string name, Type type, JsonSerializerOptions json)
{
    private readonly Lazy<(Shape Shape, bool HasEnums)> _derived = new(() =>
    {
        var shapes = new ContractShapes(json);
        return (shapes.Of(type), shapes.HasEnums);
    });

    private Lazy<string>? _details;
    private volatile ValueGuard? _guard;

    public Type Type => type;

    /// <summary>Whether it describes only the .NET type, because the stored format is unknown.</summary>
    public bool IsOfCustomSerializer { get; init; }

    /// <summary>Checks stored values before they are read; null unless the book has a newer shape.</summary>
    public ValueGuard? Guard { get => _guard; set => _guard = value; }

    public StoredKind Kind => kind;

    public string Name => name;

    public Shape Shape => _derived.Value.Shape;

    public bool HasEnums => _derived.Value.HasEnums;

    public string Text => field ??= ShapeText.Of(Shape);

    public string Id => field ??= IdOf(Text);

    /// <summary>What the text leaves out. Finding it calls constructors and converters of the application.</summary>
    public string Details => (_details ?? InspectLazily()).Value;

    /// <summary>The <see cref="Shape"/> with its facts.</summary>
    public Shape Detailed
    {
        get
        {
            _ = Details;
            return Shape;
        }
    }

    /// <summary>Distinguishes shapes that have the same text.</summary>
    public string DetailedId => IdOf(Text + Details);

    /// <summary>The fingerprint in the snapshots of a state; null for other types.</summary>
    public long? Fingerprint { get; init; }

    /// <summary>The fold of a state; null for other types.</summary>
    public FoldIdentity? Fold { get; init; }

    /// <summary>Whether another command has the same name in another namespace.</summary>
    public bool HasNamesake { get; init; }

    /// <summary>Whether it is a query or a prepared value. These travel like commands, but no timer stores them.</summary>
    public bool IsOnlySent { get; init; }

    /// <summary>Whether an upcast to the same type can fill in the members that old events lack.</summary>
    public bool FillsMissing { get; init; }

    /// <summary>The identifier of a shape: 12 hexadecimal digits.</summary>
    public static string IdOf(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 6);

    /// <summary>What the book records of it.</summary>
    public RecordedShape ToRecord(Supersession? supersedes = null) => new(kind, name, Id, Text)
    {
        Details = Details,
        Supersedes = supersedes,
        Fingerprint = Fingerprint,
        Fold = Fold?.Recorded,
        LateBound = Fold?.LateBound,
        HasNamesake = HasNamesake,
    };

    /// <summary>The error message for changes, with the call that accepts them.</summary>
    public string Explain(IEnumerable<ShapeChange> changes) => Explain(ShapeChange.Join(changes));

    /// <inheritdoc cref="Explain(IEnumerable{ShapeChange})"/>
    public string Explain(string changes, string? id = null) =>
        $"The {this} does not match its stored values. {changes} " +
        (IsOfCustomSerializer ? "With a custom serializer, only the names in the code are compared. " : "") +
        (kind == StoredKind.Event ? "Or keep the old type, and add a new event type with an upcast. " : "") +
        $"If the change is intended, call AcceptShape(\"{name}\", \"{id ?? Id}\") on the builder.";

    public override string ToString() => kind switch
    {
        StoredKind.Event => $"event '{type}' (\"{name}\")",
        StoredKind.Result => $"result '{type}'",
        StoredKind.Command => $"command '{type}'",
        _ => $"state '{type}'",
    };

    private Lazy<string> InspectLazily() => LazyInitializer.EnsureInitialized(
        ref _details, () => new(() => ShapeDetails.Of(ShapeInspector.Complete(Shape, IsOfCustomSerializer))));
}
