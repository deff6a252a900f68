using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Without the edition, the members of a state that its serializer ignores are reset after each event. They get the values that
/// deserializing would give them, and all other fields stay as they are. Safe for many threads.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class IgnoredMembers
{
    private const BindingFlags Instance = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    private readonly ConcurrentDictionary<Type, Construction?> _constructions = new();
    private readonly JsonSerializerOptions _options;
    private readonly Func<FieldInfo, bool> _isIgnored;
    private readonly bool _areNested;
    private StateCopier? _resetting;

    private IgnoredMembers(Type state, JsonSerializerOptions options, Func<FieldInfo, bool> isIgnored)
    {
        _options = options;
        _isIgnored = isIgnored;
        var parts = DeclaredParts.Of(state, isIgnored);
        _areNested = parts.Exists(HasAny);
        Names = [.. parts.Prepend(state).SelectMany(PrivateMembers.FieldsOf).Where(isIgnored).Select(NameOf).Distinct()];
    }

    public string[] Names { get; }

    /// <returns>Null if the state has no such member.</returns>
    public static IgnoredMembers? Of(Type state, JsonSerializerOptions options, Func<FieldInfo, bool> isIgnored) =>
        new IgnoredMembers(state, options, isIgnored) is { Names: not [] } found ? found : null;

    public bool IsIgnored(FieldInfo field) => !KnownTypes.IsOfFramework(field.DeclaringType!) && _isIgnored(field);

    /// <summary>False for an ignored member that is a view of another one, and so keeps its value. A fold must have run before.</summary>
    public bool IsReset(FieldInfo field) => IsIgnored(field) && !_constructions.Values.Any(how => how?.Restored?.Contains(field) == true);

    /// <summary>Resets a state that nothing else refers to. Its parts may be shared, so they are reset in a copy.</summary>
    public object Reset(object state, StateCopier copier)
    {
        if (!_areNested)
        {
            ResetOne(state, copier);
            return state;
        }
        _resetting ??= new(state.GetType(), HasAny) { Finish = part => ResetOne(part, copier) };
        return _resetting.Copy(state);
    }

    private static string NameOf(FieldInfo field) => $"{field.DeclaringType!.Name}.{StoredMembers.NameOf(field)}";

    private bool HasAny(Type type) => PrivateMembers.FieldsOf(type).Any(_isIgnored);

    /// <summary>Runs the constructor on the object itself, so that its lambdas capture the right one.</summary>
    private void ResetOne(object value, StateCopier copier)
    {
        if (_constructions.GetOrAdd(value.GetType(), static (type, self) => self.ConstructionOf(type), this) is not { } how)
            return;
        var saved = ShallowCopy.Of(value);
        var arguments = how.Arguments.Length == 0 ? null : how.Arguments.Select(member => member.Get?.Invoke(saved)).ToArray();
        foreach (var field in how.Fields)
            field.SetValue(value, null);
        how.Constructor.Invoke(value, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        how.Restored ??= [.. how.Fields.Where(field => !IsIgnored(field) || IsView(field, value, saved, copier))];
        how.Contract.OnDeserializing?.Invoke(value);
        foreach (var member in how.Setters)
            member.Set!(value, member.Get!(saved));
        Restore(how.Restored, saved, value);
        if (how.Contract.OnDeserialized is not { } callback)
            return;
        callback(value);
        Restore(how.Restored, saved, value);
    }

    private static void Restore(FieldInfo[] fields, object saved, object value)
    {
        foreach (var field in fields)
            field.SetValue(value, field.GetValue(saved));
    }

    /// <summary>Whether the constructor has made an ignored member refer to a new object that is about to be replaced.</summary>
    private bool IsView(FieldInfo ignored, object value, object saved, StateCopier copier)
    {
        var replaced = PrivateMembers.FieldsOf(value.GetType())
            .Where(field => !IsIgnored(field) && field.GetValue(value) != field.GetValue(saved)).Select(field => field.GetValue(value));
        return ignored.GetValue(value) is { } made && copier.Reaches(made, replaced.OfType<object>(), value);
    }

    private Construction? ConstructionOf(Type type)
    {
        if (!HasAny(type) || _options.ContractOf(type) is not { } contract)
            return null;
        var isParameterless = contract.CreateObject is not null || contract.Kind != JsonTypeInfoKind.Object;
        var constructor = isParameterless ? type.GetConstructor(Instance, []) : contract.ConstructorAttributeProvider as ConstructorInfo;
        var passed = contract.Properties.Where(member => !isParameterless && member.AssociatedParameter is not null).ToArray();
        if (constructor is null || constructor.GetParameters().Length != passed.Length)
            return null;
        var setters = contract.Properties.Except(passed).Where(member =>
            member is { Get: not null, Set: not null, AttributeProvider: PropertyInfo property } && !StoredMembers.IsPlain(property));
        return new(contract, constructor, [.. passed.OrderBy(member => member.AssociatedParameter!.Position)], [.. setters])
        {
            Fields = [.. StoredMembers.Fields(type)],
        };
    }

    /// <summary>The code of the application that runs when an object is deserialized.</summary>
    private sealed record Construction(
        JsonTypeInfo Contract, ConstructorInfo Constructor, JsonPropertyInfo[] Arguments, JsonPropertyInfo[] Setters)
    {
        public required FieldInfo[] Fields { get; init; }

        /// <summary>The fields that keep their values; null until the constructor has run once.</summary>
        public FieldInfo[]? Restored { get; set; }
    }
}
