using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Compiles a deep copy that gives what a round trip through JSON would, but much faster. It covers plain members, lists, sets and
/// dictionaries. The copy throws <see cref="NotSupportedException"/> for a value that JSON would change.
/// </summary>
/// <param name="plain">The book's options, by which immutable parts are recognized.</param>
/// <param name="options">Those with which the state is stored.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class StateCopier(JsonSerializerOptions plain, JsonSerializerOptions options)
{
    private const BindingFlags Private = BindingFlags.NonPublic | BindingFlags.Instance;

    private readonly HashSet<Type> _outer = [];
    private readonly WalkBudget _budget = new(steps: 1000);

    /// <returns>Null if only the round trip itself gives the right copy.</returns>
    public Func<object, object>? Compile(Type state)
    {
        var value = Expression.Parameter(typeof(object));
        return Copy(Expression.Convert(value, state)) is { } copy ? Expression.Lambda<Func<object, object>>(copy, value).Compile() : null;
    }

    private Expression? Copy(Expression value)
    {
        var type = value.Type;
        if ((Nullable.GetUnderlyingType(type) ?? type) == typeof(DateTime) || RoundTrip.Of(type, plain, isExact: false).IsIdentity)
            return value;
        if (type.IsValueType || !_budget.TryEnter(type) || !_outer.Add(type))
            return null;
        Expression? copy = type.IsArray || KnownTypes.IsOfFramework(type)
            ? OfCollection(value)
            : OfObject(value, options.GetTypeInfo(type));
        _outer.Remove(type);
        return copy is null ? null : Expression.Condition(Expression.ReferenceEqual(value, Expression.Constant(null)), value, copy, type);
    }

    private MethodCallExpression? OfCollection(Expression value)
    {
        var parts = value.Type.IsSZArray ? [value.Type.GetElementType()!] : value.Type.GenericTypeArguments;
        var method = value.Type.IsSZArray ? nameof(CopyArray) : value.Type.Name switch
        {
            "List`1" or "IList`1" or "IReadOnlyList`1" or "ICollection`1" or "IReadOnlyCollection`1" => nameof(CopyList),
            "HashSet`1" or "ISet`1" => nameof(CopySet),
            "Dictionary`2" or "IDictionary`2" or "IReadOnlyDictionary`2" when KnownTypes.IsIdentity(parts[0]) => nameof(CopyDictionary),
            _ => null,
        };
        return method is not null && Expression.Parameter(parts[^1]) is var item && Copy(item) is { } copy
            ? Expression.Call(typeof(StateCopier), method, parts, value, Expression.Constant(Expression.Lambda(copy, item).Compile()))
            : null;
    }

    private BlockExpression? OfObject(Expression value, JsonTypeInfo contract)
    {
        if (!IsPlain(contract))
            return null;
        var copy = Expression.Variable(value.Type);
        List<Expression> steps =
        [
            Expression.IfThen(Expression.Not(Expression.TypeEqual(value, value.Type)),
                Expression.Throw(Expression.New(typeof(NotSupportedException)))),
            Expression.Assign(copy,
                Expression.Convert(Expression.Call(value, typeof(object).GetMethod(nameof(MemberwiseClone), Private)!), value.Type)),
        ];
        foreach (var field in StoredMembers.Fields(value.Type))
        {
            var member = Expression.Field(copy, field);
            if (StoredMembers.IsLeftOutOnPurpose(field) || Copy(member) is not { } deep)
                return null;
            if (deep != member)
                steps.Add(field.IsInitOnly
                    ? Expression.Invoke(Expression.Constant((Action<object, object>)field.SetValue), copy, deep)
                    : Expression.Assign(member, deep));
        }
        return Expression.Block([copy], [.. steps, copy]);
    }

    /// <summary>Whether no code of the application changes a member while it is written or read.</summary>
    private static bool IsPlain(JsonTypeInfo contract) =>
        contract is { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null }
        && (contract.OnSerializing ?? contract.OnSerialized ?? contract.OnDeserializing ?? contract.OnDeserialized) is null
        && (contract.CreateObject is not null
            || (contract.ConstructorAttributeProvider is ConstructorInfo constructor && ConstructorProof.IsPlain(constructor)))
        && contract.Properties.Where(contract.Reads).All(member => member is { CustomConverter: null, ShouldSerialize: null }
            && !contract.Populates(member) && (member.AttributeProvider is not PropertyInfo property || StoredMembers.IsPlain(property)));

    private static T[] CopyArray<T>(T[] items, Func<T, T> copy) => [.. items.Select(copy)];

    private static List<T> CopyList<T>(IEnumerable<T> items, Func<T, T> copy) =>
        items is IList<T> or IReadOnlyList<T> ? [.. items.Select(copy)] : throw new NotSupportedException();

    private static HashSet<T> CopySet<T>(IEnumerable<T> items, Func<T, T> copy) =>
        items is HashSet<T> set && set.Comparer == EqualityComparer<T>.Default ? [.. set.Select(copy)] : throw new NotSupportedException();

    private static Dictionary<TKey, T> CopyDictionary<TKey, T>(IEnumerable<KeyValuePair<TKey, T>> items, Func<T, T> copy)
        where TKey : notnull => items is Dictionary<TKey, T> all && all.Comparer == EqualityComparer<TKey>.Default
        ? all.ToDictionary(pair => pair.Key, pair => copy(pair.Value))
        : throw new NotSupportedException();
}
