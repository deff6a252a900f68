using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Makes a <see cref="CommandBinding"/> of a handler, or reports what is wrong with it.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class HandlerCompiler(Func<Type, AggregateModel> aggregates, Action<string> refuse)
{
    private static readonly MethodInfo s_bind = typeof(HandlerCompiler).GetMethod(nameof(Bind),
        BindingFlags.NonPublic | BindingFlags.Instance)!;

    public CommandBinding Compile(HandlerCode code) =>
        (CommandBinding)s_bind.MakeGenericMethod(code.Command).Invoke(this, BindingFlags.DoNotWrapExceptions, null, [code], null)!;

    private CommandBinding<TCommand> Bind<TCommand>(HandlerCode code)
        where TCommand : notnull
    {
        var (method, parameters) = (code.Source, code.Parameters);
        var models = new List<AggregateModel>();
        var slots = new List<ParameterSlot<TCommand>?>();
        foreach (var parameter in parameters)
        {
            slots.Add(parameter.IsDefined(typeof(FixedKeyAttribute)) ? Fixed(method, parameter, models, slots)
                : parameter.ParameterType == typeof(CommandContext) ? null : Slot<TCommand>(method, parameter, models));
        }
        if (slots.OfType<PreparedSlot<TCommand>>().Count() > 1)
            throw HandlerCode.Wrong(method, "it takes several [Prepared] parameters; combine them into one record");
        if (models.Count == 0)
            throw HandlerCode.Wrong(method, "it has no aggregate parameter");

        var command = Expression.Parameter(typeof(TCommand));
        var arguments = Expression.Parameter(typeof(object?[]));
        var context = Expression.Parameter(typeof(CommandContext));
        var values = parameters.Select((p, i) => slots[i] is null
            ? (Expression)context
            : Expression.Convert(Expression.ArrayIndex(arguments, Expression.Constant(i)), p.ParameterType));
        var (call, result) = HandlerReturn.ToDecision(code.Call(command, values), HandlerFinder.IsQuery(method));
        var handler = Expression.Lambda<Func<TCommand, object?[], CommandContext, Decision?>>(call, command, arguments, context).Compile();
        return new CommandBinding<TCommand>(slots, models, handler, new())
        {
            Result = result is null ? null : new ResultForm(result),
            IsQuery = HandlerFinder.IsQuery(method),
            ReturnsEvents = method is MethodInfo own && HandlerFinder.ReturnsEvents(own),
        };
    }

    private FixedSlot<TCommand> Fixed<TCommand>(
        MethodBase method, ParameterInfo parameter, List<AggregateModel> models, List<ParameterSlot<TCommand>?> earlier)
    {
        var type = parameter.ParameterType;
        if (parameter.IsDefined(typeof(KeyedByAttribute)) || parameter.IsDefined(typeof(PreparedAttribute)))
            throw HandlerCode.Wrong(method, $"parameter '{parameter.Name}' combines [FixedKey] with [KeyedBy] or [Prepared]; remove one");
        if (type is not { IsClass: true, IsArray: false } || type == typeof(string) || type == typeof(CommandContext))
            throw HandlerCode.Wrong(method, $"parameter '{parameter.Name}' has [FixedKey], so it must be a single state record");
        models.Add(aggregates(type));
        var isRequired = new NullabilityInfoContext().Create(parameter).ReadState != NullabilityState.Nullable;
        return new FixedSlot<TCommand>(parameter.GetCustomAttribute<FixedKeyAttribute>()!.Key, models[^1], isRequired, earlier);
    }

    private ParameterSlot<TCommand> Slot<TCommand>(MethodBase method, ParameterInfo parameter, List<AggregateModel> models)
    {
        if (parameter.IsDefined(typeof(PreparedAttribute)))
            return parameter.ParameterType.IsClass ? PreparedSlot<TCommand>.Of(parameter.ParameterType)
                : throw HandlerCode.Wrong(method, $"the [Prepared] parameter '{parameter.Name}' is not a class; make it a record");
        if (HandlerFinder.LookedUpBy(parameter) is { } looked)
        {
            models.Add(aggregates(looked));
            var slot = typeof(LookupSlot<,>).MakeGenericType(typeof(TCommand), looked);
            return (ParameterSlot<TCommand>)Activator.CreateInstance(slot, models[^1])!;
        }
        if (MayBeService(parameter))
            throw HandlerCode.Wrong(method, $"parameter '{parameter.Name}' is not a state. If it is a service, a handler cannot take " +
                $"it. {HandlerFinder.Preparing}. The time is in the CommandContext. If it is a state, give it a Create or Apply method");
        var properties = (parameter.GetCustomAttribute<KeyedByAttribute>()?.Properties ?? [parameter.Name!])
            .Select(name => KeyProperty<TCommand>(method, parameter, name)).ToArray();
        var nullability = new NullabilityInfoContext().Create(parameter);
        if (parameter.ParameterType is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(IReadOnlyDictionary<,>))
        {
            var (key, state) = (type.GetGenericArguments()[0], type.GetGenericArguments()[1]);
            if (properties is not [var property] || !typeof(IEnumerable<>).MakeGenericType(key).IsAssignableFrom(property.PropertyType))
                throw HandlerCode.Wrong(method,
                    $"'{typeof(TCommand).Name}.{properties[0].Name}' must be an IEnumerable<{key.Name}>, for parameter '{parameter.Name}'");
            models.Add(aggregates(state));
            return SlotCompiler<TCommand>.Many(
                property, key, state, models[^1], nullability.GenericTypeArguments[1].ReadState != NullabilityState.Nullable, refuse);
        }
        if (parameter.ParameterType is not { IsClass: true, IsArray: false } || parameter.ParameterType == typeof(string))
            throw HandlerCode.Wrong(method,
                $"parameter '{parameter.Name}' is neither a state record, a dictionary of them, a CommandContext, nor marked [Prepared]");
        models.Add(aggregates(parameter.ParameterType));
        return SlotCompiler<TCommand>.Joined(properties, models[^1], nullability.ReadState != NullabilityState.Nullable, refuse);
    }

    private static bool MayBeService(ParameterInfo parameter) =>
        parameter.ParameterType is { IsValueType: false, IsArray: false, Name: not "IReadOnlyDictionary`2" } type && type != typeof(string)
        && new FoldForms(type) is { Creates: [], Applies: [], WithEnvelope: null } && !type.IsDefined(typeof(AggregateAttribute))
        && (type.IsInterface || (type.GetMember("Create") is [] && type.GetMember("Apply") is []));

    private static PropertyInfo KeyProperty<TCommand>(MethodBase method, ParameterInfo parameter, string name)
    {
        var properties = typeof(TCommand).GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property =>
            property.CanRead && property.GetIndexParameters().Length == 0 && property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
            .ToArray();
        if (properties.FirstOrDefault(property => property.Name == name) is { } exact)
            return exact; // the most derived comes first, so this is the one that hides others
        if (properties is [] && name == parameter.Name && !parameter.IsDefined(typeof(KeyedByAttribute))
            && typeof(TCommand).GetProperties(BindingFlags.Public | BindingFlags.Instance)
                .Any(property => property.Name.Equals(name + "Id", StringComparison.OrdinalIgnoreCase)))
            return KeyProperty<TCommand>(method, parameter, name + "Id");
        return properties.Select(property => property.Name).Distinct().ToArray() switch
        {
            [] => throw HandlerCode.Wrong(method,
                $"'{typeof(TCommand).Name}' has no property '{name}' to hold the key of parameter '{parameter.Name}'; rename the " +
                "parameter, name the property with [KeyedBy], or give a constant key with [FixedKey]"),
            [_] => properties[0],
            var names => throw HandlerCode.Wrong(method,
                $"parameter '{parameter.Name}' may mean '{string.Join("' or '", names)}'; choose with [KeyedBy]"),
        };
    }
}
