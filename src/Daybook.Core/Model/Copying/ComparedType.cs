using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>What <see cref="StateComparison"/> needs to know about a runtime type.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ComparedType
{
    private readonly PropertyInfo? _comparer;
    private readonly bool _isList;
    private readonly bool _isOfFramework;

    public ComparedType(Type type, Type state, Func<FieldInfo, bool> isSkipped)
    {
        var isLiteral = type.Name.StartsWith("<>z__ReadOnly", StringComparison.Ordinal); // of a collection expression
        var fields = StoredMembers.Fields(type).ToArray();
        _isOfFramework = type.IsArray || isLiteral || KnownTypes.IsOfFramework(type) || KnownTypes.IsFSharpCollection(type);
        IsCollection = type != typeof(string) && type.IsAssignableTo(typeof(IEnumerable)) && type.Namespace != "System.Linq"
            && (_isOfFramework || StoredMembers.Hierarchy(type).Any(KnownTypes.IsOfFramework));
        Fields = IsCollection && _isOfFramework ? []
            : [.. fields.Where(field => !isSkipped(field) && !(IsCollection && KnownTypes.IsOfFramework(field.DeclaringType!)))];
        var isValue = _isOfFramework
            ? !IsCollection || isLiteral || type.Namespace is "System.Collections.Immutable" or "System.Collections.Frozen"
            : !DeclaredParts.ComparesByReference(type) && Array.TrueForAll(fields, field => field.IsInitOnly);
        HasIdentity = type.IsClass && !isValue;
        Statics = HasIdentity && !_isOfFramework ? StaticInstances.Of(type, state) : null;
        if (!IsCollection)
            return;
        if (_isOfFramework && type.Name is "ReadOnlyCollection`1" or "ReadOnlyDictionary`2" or "ReadOnlySet`1")
            Viewed = Array.Find(fields, field => field.FieldType.IsInterface);
        _comparer = Array.Find(type.GetProperties(), property => property.Name is "KeyComparer" or "Comparer");
        _isList = _comparer is null && type.IsAssignableTo(typeof(IList));
        Hashed = HashedCollection.Of(type);
        HasNoOrder = Hashed is not null && !StoredMembers.Hierarchy(type).Any(each => each.Namespace == "System.Collections.Generic");
    }

    /// <summary>The fields to compare. Those of a collection of .NET are not among them.</summary>
    public FieldInfo[] Fields { get; }

    /// <summary>Whether it is or derives from a collection of .NET. A deferred query is none.</summary>
    public bool IsCollection { get; }

    /// <summary>Whether a program can tell one such object from an equal one.</summary>
    public bool HasIdentity { get; }

    public StaticInstances? Statics { get; }

    /// <summary>The collection behind a read-only wrapper; null for any other type.</summary>
    public FieldInfo? Viewed { get; }

    public HashedCollection? Hashed { get; }

    /// <summary>Whether the order of its items depends on their hash codes.</summary>
    public bool HasNoOrder { get; }

    /// <summary>Whether a member of this type cannot change the collection that it holds.</summary>
    public static bool IsReadOnly(Type declared) => declared.IsInterface && KnownTypes.IsOfFramework(declared)
        && (declared.Name == "IEnumerable`1" || declared.Name.StartsWith("IReadOnly", StringComparison.Ordinal));

    /// <summary>Behind an interface, one list or hash table of .NET can replace another.</summary>
    public bool CanBecome(ComparedType other) => _isOfFramework && other._isOfFramework
        && ((_isList && other._isList) || (Hashed is not null && Hashed.GetType() == other.Hashed?.GetType()));

    /// <returns>Null for the default comparer.</returns>
    public object? ComparerOf(object collection) =>
        _comparer?.GetValue(collection) is { } comparer && !ComparerSearch.IsDefault(comparer, _comparer.PropertyType) ? comparer : null;

    /// <summary>The items of a dictionary are of the type <see cref="DictionaryEntry"/>.</summary>
    public IEnumerable<object?> ItemsOf(object collection)
    {
        if (collection is IDictionary dictionary)
        {
            foreach (DictionaryEntry entry in dictionary)
                yield return entry;
        }
        else if (!IsDefaultArray(collection))
        {
            foreach (var item in (IEnumerable)collection)
                yield return item;
        }
    }

    private bool IsDefaultArray(object collection) =>
        _isList && collection is ValueType && collection.GetType().GetProperty("IsDefault")?.GetValue(collection) is true;
}
