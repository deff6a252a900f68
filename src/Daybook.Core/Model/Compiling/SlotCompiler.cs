using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Makes the slots of properties that were found by reflection.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class SlotCompiler<TOwner>
{
    private const BindingFlags Private = BindingFlags.NonPublic | BindingFlags.Static;
    private static readonly MethodInfo s_one = typeof(SlotCompiler<TOwner>).GetMethod(nameof(One), Private)!;
    private static readonly MethodInfo s_many = typeof(SlotCompiler<TOwner>).GetMethod(nameof(List), Private)!;

    /// <summary>The slot for one aggregate.</summary>
    /// <exception cref="DaybookException">The type of a property has no text that distinguishes its values; the message names
    /// it.</exception>
    /// <remarks>With <paramref name="refuse"/>, a type whose text is only in doubt is reported there, unless it is trusted.</remarks>
    public static KeyedSlot<TOwner> Single(PropertyInfo property, AggregateModel model, bool required, Action<string>? refuse = null) =>
        Call(s_one.MakeGenericMethod(property.PropertyType), property, model, required, refuse);

    /// <summary>The slot for one aggregate whose key is made of one property or several.</summary>
    /// <inheritdoc cref="Single"/>
    public static KeyedSlot<TOwner> Joined(
        PropertyInfo[] properties, AggregateModel model, bool required, Action<string>? refuse = null) =>
        KeyedSlot<TOwner>.Joined([.. properties.Select(property => Single(property, model, required, refuse))], model, required);

    /// <summary>The slot for a dictionary of aggregates.</summary>
    /// <inheritdoc cref="Single"/>
    public static KeyedSlot<TOwner> Many(
        PropertyInfo property, Type key, Type state, AggregateModel model, bool required, Action<string>? refuse = null) =>
        Call(s_many.MakeGenericMethod(key, state), property, model, required, refuse);

    private static KeyedSlot<TOwner> One<TKey>(PropertyInfo property, AggregateModel model, bool required) =>
        KeyedSlot<TOwner>.Single(property.Name, Getter<TKey?>(property), model, required);

    private static KeyedSlot<TOwner> List<TKey, TState>(PropertyInfo property, AggregateModel model, bool required)
        where TKey : notnull
        where TState : class
    {
        var isOptional = new NullabilityInfoContext().Create(property).ReadState == NullabilityState.Nullable;
        return KeyedSlot<TOwner>.Many<TKey, TState>(property.Name, Getter<IEnumerable<TKey>?>(property), isOptional, model, required);
    }

    private static Func<TOwner, TValue> Getter<TValue>(PropertyInfo property)
    {
        var owner = Expression.Parameter(typeof(TOwner));
        return Expression.Lambda<Func<TOwner, TValue>>(Expression.Convert(Expression.Property(owner, property), typeof(TValue)), owner)
            .Compile();
    }

    private static string CodeOf(Type type) => CodeOrigin.DefinitionOf(type).FullName!.Split('`')[0].Replace('+', '.')
        + (type.IsGenericType ? $"<{new string(',', type.GenericTypeArguments.Length - 1)}>" : "");

    private static bool IsTrusted(Type key) => new[] { typeof(TOwner).Assembly, key.Assembly }
        .SelectMany(assembly => assembly.GetCustomAttributes<TrustedKeyAttribute>())
        .Any(trusted => trusted.Type == key || trusted.Type == CodeOrigin.DefinitionOf(key));

    private static KeyedSlot<TOwner> Call(MethodInfo method, PropertyInfo property, AggregateModel model, bool required,
        Action<string>? refuse)
    {
        try
        {
            var key = method.GetGenericArguments()[0];
            var type = Nullable.GetUnderlyingType(key) ?? key;
            if (refuse is null)
                KeyInspector.Check(key);
            else if (KeyInspector.Declared(key).Doubt is { } doubt && !IsTrusted(type))
                refuse($"Keys of type '{type}' may name the wrong stream: {doubt}. If equal keys have one text and different keys have " +
                    $"different texts, add [assembly: TrustedKey(typeof({CodeOf(type)}))] to the command's project, which keeps the " +
                    "names of stored streams. Otherwise use a string, a Guid, a number or a positional record of those.");
            return (KeyedSlot<TOwner>)method.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [property, model, required], null)!;
        }
        catch (DaybookException e)
        {
            throw new DaybookException(e.Code, $"'{typeof(TOwner).Name}.{property.Name}': {ExceptionText.Of(e)}", e);
        }
    }
}
