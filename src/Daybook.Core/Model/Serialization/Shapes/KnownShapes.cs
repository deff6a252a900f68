using System.Collections.Concurrent;

namespace Daybook.Core.Model;

/// <summary>
/// The shapes that the book has recorded, and the changes that the application accepts. A stored command or snapshot names its shape, and
/// is checked against it when it is read. Safe for many threads.
/// </summary>
internal sealed class KnownShapes
{
    private readonly HashSet<(string Name, string Id)> _accepted = [];
    private readonly ConcurrentDictionary<string, RecordedShape> _byId = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _firstIds = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<long, string> _idByFingerprint = new();
    private readonly ConcurrentDictionary<string, bool> _withNamesake = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Id, long? Fingerprint, TypeShape Code), ValueChanges> _changes = new();
    private Func<(string, long?, TypeShape), ValueChanges>? _compare;
    private volatile IReadOnlyList<RecordedShape> _recorded = [];
    private volatile RecordedShape[] _replacing = [];

    /// <summary>The recorded categories of states, each with the number of the first record that has it.</summary>
    public IReadOnlyDictionary<string, int> Categories { get; set; } = new Dictionary<string, int>();

    /// <summary>The categories whose aggregates the application will never read again. Add them before the book opens.</summary>
    public HashSet<string> Retired { get; } = new(StringComparer.Ordinal);

    /// <summary>Call it before the book opens.</summary>
    public void Accept(string name, string id) => _accepted.Add((name, id));

    public bool IsAccepted(TypeShape type) => _accepted.Count > 0 && IsAccepted(type.Name, type.Id);

    public bool IsAccepted(string name, string id) => _accepted.Contains((name, id));

    /// <param name="shapes">All shapes of the book, oldest first.</param>
    public void Learn(IReadOnlyList<RecordedShape> shapes)
    {
        if (shapes.Count > _recorded.Count)
            _recorded = shapes;
        foreach (var shape in shapes)
        {
            _byId[shape.Id] = shape;
            if (shape.Fingerprint is { } fingerprint)
                _idByFingerprint[fingerprint >> 32] = shape.Id; // the lower half differs between folds
            if (shape.HasNamesake)
                _withNamesake[shape.Name] = true;
            if (shape.Kind != StoredKind.Command)
                continue;
            _firstIds.TryAdd(shape.Name, shape.Id);
            if (!shape.HasNamesake)
                _firstIds.TryAdd(ClassOf(shape.Name), shape.Id);
        }
    }

    /// <param name="all">The shapes of the book, and those that this release is about to record.</param>
    public void LearnReplacements(IReadOnlyList<RecordedShape> all) => _replacing = [.. all.Where(shape => shape.Replaces)];

    /// <summary>Whether some release had an event with this stored name.</summary>
    public bool HasEvent(string name) => _recorded.Any(shape => shape.Kind == StoredKind.Event && shape.Name == name);

    /// <summary>Whether a release had another command with the same name in another namespace.</summary>
    public bool HadNamesake(string command) => _withNamesake.ContainsKey(command);

    /// <summary>The id of the first recorded shape of a command, even if its class has moved since; empty if there is none.</summary>
    public string FirstIdOf(TypeShape command) =>
        _firstIds.GetValueOrDefault(command.HasNamesake || HadNamesake(command.Name) ? command.Name : ClassOf(command.Name), "");

    /// <summary>The changes that would go unnoticed when a command is read; null if its shape is not recorded.</summary>
    /// <param name="id">The shape in which the command was written.</param>
    /// <param name="code">The type that reads it.</param>
    public ValueChanges? ChangesSince(string id, TypeShape code) =>
        IsAccepted(code) ? ValueChanges.None
        : _byId.ContainsKey(id) ? _changes.GetOrAdd((id, null, code), _compare ??= Compare)
        : null;

    /// <summary>The same for a snapshot.</summary>
    public ValueChanges? ChangesSince(long fingerprint, TypeShape code) =>
        IsAccepted(code) ? ValueChanges.None
        : _idByFingerprint.TryGetValue(fingerprint >> 32, out var id) ? _changes.GetOrAdd((id, fingerprint, code), _compare ??= Compare)
        : null;

    /// <summary>Whether a record describes a type, in any release. A command may have moved to another namespace.</summary>
    public static bool Describes(RecordedShape shape, TypeShape code)
    {
        var mayHaveMoved = shape.Kind == StoredKind.Command && !code.HasNamesake && !shape.HasNamesake;
        return shape.Kind == code.Kind && (shape.Name == code.Name || (mayHaveMoved && ClassOf(shape.Name) == ClassOf(code.Name)));
    }

    /// <summary>Details count only in the records of the same type, because unrelated types can have the same text.</summary>
    private ValueChanges Compare((string Id, long? Fingerprint, TypeShape Code) key)
    {
        var (id, fingerprint, code) = key;
        bool Wrote(RecordedShape shape) => shape.Id == id && (fingerprint is null || shape.Fingerprint >> 32 == fingerprint >> 32);
        List<RecordedShape> history = [.. _recorded.Where(shape => Describes(shape, code))];
        var replaces = Array.Exists(_replacing, shape => shape.Id == code.Id && Describes(shape, code));
        return history.Exists(Wrote) ? ValueChanges.Of(history, Wrote, code, replaces)
            : ValueChanges.Of([_byId[id] with { Details = null, Supersedes = null }], _ => true, code);
    }

    /// <summary>A name without its namespace, unless it is that of a generic type.</summary>
    private static string ClassOf(string name) => name.EndsWith(']') ? name : name[(name.AsSpan().LastIndexOfAny('.', '+') + 1)..];
}
