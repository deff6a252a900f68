using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>
/// Adds the values that code reads to a <see cref="CodeDigest"/>: what delegates have captured, and static fields. A value that cannot be
/// described is listed in <see cref="Uncomparable"/>.
/// </summary>
/// <remarks>The first pass writes exactly what 0.3.0 writes, and <see cref="Complete"/> adds the rest. A fold without such a rest keeps
/// its id.</remarks>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class CapturedValues(CodeDigest digest)
{
    private const int MaxDepth = 200;

    /// <summary>A line of the digest costs one step of the budget, and one more for this many characters.</summary>
    private const int CharsPerStep = 64;

    private readonly Queue<Action> _rest = [];
    private readonly List<(Place At, object Value, HashSet<FieldInfo> Done)> _objects = [];
    private bool _isCompleting;
    private bool _hasTooMany;

    /// <summary>The values whose changes would go unnoticed, each with its place and type.</summary>
    public SortedSet<string> Uncomparable { get; } = new(StringComparer.Ordinal);

    public void Add(string role, Delegate code) => Add(new Place(role, $"the {role}", digest.Bounds.Values), code);

    /// <summary>Notes a static field that the code uses.</summary>
    public void AddStatic(string number, FieldInfo field) => _rest.Enqueue(() =>
    {
        if (digest.Statics.IsSettled(field))
            return;
        var owner = field.Module.Assembly;
        var at = PlaceOf(number, field, digest.Bounds.ValuesOf(owner)) with { Library = digest.Bounds.IsLibrary(owner) ? owner : null };
        Try(at, field.FieldType, () => Add(at with { IsLibraryConstant = digest.Statics.IsLibraryConstant(field) }, field.GetValue(null)));
    });

    /// <summary>Adds all that the first pass has left out. Values lead to more code, which may read more fields.</summary>
    public void Complete()
    {
        _isCompleting = true;
        foreach (var library in digest.Origin.Opaque)
            _rest.Enqueue(() => AddSettings(library));
        digest.Follow();
        for (var length = -1; !digest.IsVoid && (length != digest.Length || _rest.Count > 0); digest.Follow())
        {
            length = digest.Length;
            while (!digest.IsVoid && _rest.TryDequeue(out var add))
                add();
            foreach (var (at, value, done) in _objects.ToArray().TakeWhile(_ => !digest.IsVoid))
                AddFields(at, value, done);
        }
    }

    private static Place PlaceOf(string role, FieldInfo field, WalkBudget budget) =>
        new(role, $"the static field {field.DeclaringType!.Name}.{StoredMembers.NameOf(field)}", budget) { Declared = field.FieldType };

    private void AddSettings(Assembly library)
    {
        foreach (var field in OpaqueLibrary.Of(library).Settings.Where(field => !digest.Counters.Contains(field)))
        {
            var at = PlaceOf($"{field.DeclaringType}.{field.Name}", field, digest.Bounds.Values) with { MayBeUnused = true };
            Try(at, field.FieldType, () => Add(at, field.GetValue(null)));
        }
    }

    private void Later(Action add)
    {
        if (_isCompleting)
            add();
        else
            _rest.Enqueue(add);
    }

    private void Add(Place at, object? value)
    {
        if (digest.IsVoid)
            return;
        var text = ValueText.Of(value);
        if (!at.Budget.TrySpend(1 + ((at.Role.Length + (text?.Length ?? 0)) / CharsPerStep)))
            Exceed(at);
        else if (text is not null)
            digest.Write($"{at.Role} = {text}");
        else if (value is null)
            Later(() => digest.Write($"{at.Role} is null"));
        else if (at.Depth > MaxDepth && at.Library is not null)
            Exceed(at);
        else if (at.Depth > MaxDepth)
            GiveUp(at, value.GetType());
        else if (!at.Seen.TryAdd(value, at.Seen.Count))
            AddAgain(at, value);
        else if (value is Delegate code)
            AddDelegate(at, code);
        else if (digest.Origin.IsOwn(value.GetType()))
            AddOwn(at, value);
        else if (digest.Origin.IsOpaque(value.GetType()))
            Later(() => Try(at, value.GetType(), () => AddOpaque(at, value)));
        else
            Try(at, value.GetType(), () => AddForeign(at, value));
    }

    /// <summary>Lambdas of one scope share their closure, which says nothing about its values.</summary>
    private void AddAgain(Place at, object value)
    {
        if (!value.GetType().Name.StartsWith("<>c", StringComparison.Ordinal))
            Later(() => digest.Write(FormattableString.Invariant($"{at.Role} is value {at.Seen[value]}")));
    }

    private void AddDelegate(Place at, Delegate code)
    {
        digest.Add(at.Role, code.Method);
        digest.Follow(); // only then is it known which fields it reads
        if (code.Target is { } target)
            Add(at with { Declared = null, IsItem = false }, target);
        if (code.Method.DeclaringType is null) // compiled at run time
            GiveUp(at, code.GetType());
        foreach (var earlier in code.GetInvocationList()[..^1])
            Later(() => Add(at.In("+"), earlier));
    }

    private void AddOwn(Place at, object value)
    {
        var (type, done) = (value.GetType(), new HashSet<FieldInfo>());
        _objects.Add((at, value, done));
        AddFields(at, value, done);
        if (at.Declared is { } declared && (Nullable.GetUnderlyingType(declared) ?? declared) != type)
        {
            Later(() => digest.Calls.Expose(type, mayFormat: true));
            Later(() => digest.Write($"{at.Role} is {digest.Members.NameOf(type)}"));
        }
        if (StoredMembers.Fields(type).Any(field => digest.Origin.IsOpaque(field.DeclaringType)))
            Later(() => Try(at, type, () => AddOpaque(at, value)));
        else if (StoredMembers.Fields(type).Any(IsOfPlatform))
            Later(() => Try(at, type, () => AddItems(at, value))); // it derives from a class of .NET that holds something
    }

    private bool IsOfPlatform(FieldInfo field) => !digest.Origin.IsOwn(field.DeclaringType) && !digest.Origin.IsOpaque(field.DeclaringType);

    /// <summary>Nothing is known about the fields that an <see cref="OpaqueLibrary"/> reads, so all of them count.</summary>
    private void AddOpaque(Place at, object value)
    {
        var type = value.GetType();
        digest.Write($"{at.Role} is {digest.Members.NameOf(type)}");
        var fields = StoredMembers.Fields(type).OrderBy(field => field.Name, StringComparer.Ordinal).ToArray();
        foreach (var field in fields.Where(field => digest.Origin.IsOpaque(field.DeclaringType)))
        {
            var isPlain = field.IsInitOnly && (field.FieldType.IsValueType || field.FieldType == typeof(string));
            if ((isPlain || !at.IsLibraryConstant) && !digest.Counters.Contains(MemberText.DefinitionOf(field)))
                Add(at.In($".{field.Name}", field.FieldType), field.GetValue(value));
        }
        if (!at.IsLibraryConstant && fields.Any(IsOfPlatform))
            AddItems(at, value);
    }

    /// <summary>Adds the fields that the code reads. .NET reads all of them when it compares a record or enumerates. An object of which
    /// the code reads nothing may be there for a serializer or other reflection, which reads its public members.</summary>
    private void AddFields(Place at, object value, HashSet<FieldInfo> done)
    {
        var fields = StoredMembers.Fields(value.GetType()).Where(field => digest.Origin.IsOwn(field.DeclaringType)).ToArray();
        var isRecord = value.GetType().GetMethod(nameof(Equals), [typeof(object)])?.DeclaringType != typeof(object);
        var isWhole = _isCompleting && (value is IEnumerable || (isRecord && (at.IsItem || !fields.Any(IsRead))));
        var isReflected = _isCompleting && at.Declared is not null && !CodeOrigin.HasGeneratedName(value.GetType()) && !fields.Any(IsRead);
        foreach (var field in fields.Where(field => isWhole || IsRead(field) || (isReflected && IsPublic(field)))
            .OrderBy(field => field.Name, StringComparer.Ordinal))
        {
            if (done.Add(field) && field.Name != "<>l__initialThreadId")
                Add(at.In($".{field.Name}", field.FieldType), field.GetValue(value));
        }
    }

    private bool IsPublic(FieldInfo field) => !digest.Counters.Contains(MemberText.DefinitionOf(field)) && (field.IsPublic
        || Array.Exists(field.DeclaringType!.GetProperties(), property => property.Name == StoredMembers.NameOf(field)));

    private bool IsRead(FieldInfo declared)
    {
        var field = MemberText.DefinitionOf(declared);
        var isUsed = digest.IsChanged.TryGetValue(field, out var isChanged);
        return !_isCompleting ? isUsed && !isChanged
            : (isUsed || digest.ReadIndirectly.Contains(field)) && !digest.Counters.Contains(field);
    }

    private void AddForeign(Place at, object value)
    {
        if (!_isCompleting && (value is IDictionary or IList || ValueItems.IsSet(value)))
            AddItems(at, value);
        else if (!_isCompleting)
            Later(() => Try(at, value.GetType(), () => AddForeign(at, value)));
        else if (ValueText.OfKnown(value) is { } text)
            digest.Write($"{at.Role} = {text}");
        else if (ValueItems.PartsOf(value) is { } parts)
            AddParts(at, value, parts);
        else if (!ValueText.HoldsNoData(value))
            AddItems(at, value);
    }

    private void AddParts(Place at, object value, (string Name, object? Value)[] parts)
    {
        digest.Write($"{at.Role} is {digest.Members.NameOf(value.GetType())}");
        foreach (var (name, part) in parts)
            Add(at.In($".{name}", typeof(object)) with { IsItem = at.IsItem }, part);
    }

    private void AddItems(Place at, object value)
    {
        if (value is Array array && array.Length > at.Budget.Left && ValueItems.HashOf(array) is { } hash)
        {
            digest.Write($"{at.Role} = {hash}");
            return;
        }
        if (ValueItems.Of(value, most: at.Budget.Left + 1) is not { } items)
        {
            GiveUp(at, value.GetType());
            return;
        }
        if (items.Length > at.Budget.Left)
        {
            at.Budget.End();
            Exceed(at);
            return;
        }
        var declared = ValueItems.ItemTypeOf(value.GetType());
        foreach (var (name, key, item) in items)
        {
            var place = at.In($"[{name}]", declared) with { IsItem = true };
            if (name is not null)
                Add(place, item);
            else
                Later(() => AddParts(place, value, [("key", key), ("item", item)]));
        }
        AddLayout(at, items);
        foreach (var (name, trait) in ValueItems.TraitsOf(value))
            Later(() => Add(at.In($".{name}", typeof(object)), trait));
    }

    /// <summary>The items of a list are written without their indexes, which hides where a null is and where an inner list ends.</summary>
    private void AddLayout(Place at, (string? Name, object? Key, object? Item)[] items)
    {
        var nulls = string.Join(',', items.Index().Where(each => each.Item is ("", null, null)).Select(each => each.Index));
        if (nulls.Length > 0 || at.Role.Contains("[]", StringComparison.Ordinal) || (at.IsItem && items.Length == 0))
            Later(() => digest.Write(FormattableString.Invariant($"{at.Role} has {items.Length} items, with nulls at {nulls}")));
    }

    /// <summary>Reading a value may run code of the application, such as a static constructor.</summary>
    private void Try(Place at, Type type, Action add)
    {
        try
        {
            add();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            GiveUp(at, type);
        }
    }

    private void GiveUp(Place at, Type type)
    {
        if (!at.MayBeUnused)
            Uncomparable.Add($"a '{type}' in {at.Root}");
    }

    /// <summary>A module id stands for a library's own data. Nothing stands for the application's, which can differ in each run.</summary>
    private void Exceed(Place at)
    {
        if (at.Library is { } library)
        {
            digest.Bounds.Exceed(library);
        }
        else if (!_hasTooMany)
        {
            _hasTooMany = true;
            Uncomparable.Add($"too many values in {at.Root}");
        }
    }

    /// <summary>Where a value was found.</summary>
    /// <param name="Role">Its path, for the digest.</param>
    /// <param name="Root">The upcast or field that leads to it, for messages.</param>
    /// <param name="Budget">Bounds the values that are reached from there.</param>
    private sealed record Place(string Role, string Root, WalkBudget Budget)
    {
        /// <summary>The library whose static field leads to the value, while that library's code is being read.</summary>
        public Assembly? Library { get; init; }

        /// <summary>Whether the root is a setting of an opaque library, which the code is not known to read.</summary>
        public bool MayBeUnused { get; init; }

        /// <summary>See <see cref="StaticValues.IsLibraryConstant"/>.</summary>
        public bool IsLibraryConstant { get; init; }

        public Dictionary<object, int> Seen { get; } = new(ReferenceEqualityComparer.Instance);

        /// <summary>The type that the code expects there; null if the code names the value's own.</summary>
        public Type? Declared { get; init; }

        public bool IsItem { get; init; }

        public int Depth { get; private init; }

        public Place In(string step, Type? declared = null) =>
            this with { Role = Role + step, Declared = declared, IsItem = false, Depth = Depth + 1 };
    }
}
