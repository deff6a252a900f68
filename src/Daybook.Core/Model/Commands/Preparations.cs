using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>The classes that prepare commands, by the interface that they implement.</summary>
internal sealed class Preparations
{
    /// <summary>The members of such a class that a trimmed program has to keep.</summary>
    public const DynamicallyAccessedMemberTypes Needed = InjectedClass.Needed | DynamicallyAccessedMemberTypes.Interfaces;

    private readonly Dictionary<Type, InjectedClass> _classes = [];

    /// <summary>Those that can be made in an assembly.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    public static IEnumerable<Type> In(Assembly assembly) => assembly.GetTypes().Where(type =>
        type is { IsClass: true, IsAbstract: false, ContainsGenericParameters: false } && EventTypes.IsVisible(type)
            && InterfacesOf(type).Length > 0);

    /// <summary>Adds a class; one that was added before changes nothing, unless it becomes scoped.</summary>
    /// <param name="injected">The class.</param>
    /// <param name="interfaces">What it prepares.</param>
    public void Add(InjectedClass injected, Type[] interfaces)
    {
        if (interfaces.Length == 0)
            throw Wrong($"'{injected.Type}' does not implement IPrepare<TCommand, TResult>.");
        foreach (var prepared in interfaces)
        {
            if (_classes.TryAdd(prepared, injected))
                continue;
            if (_classes[prepared].Type == injected.Type)
                _classes[prepared] = injected.IsScoped ? injected : _classes[prepared];
            else
                throw Wrong($"'{_classes[prepared].Type}' and '{injected.Type}' both implement {TextOf(prepared)}. Remove one of them.");
        }
    }

    /// <summary>Gives each binding the class that it needs.</summary>
    /// <exception cref="DaybookException">A handler lacks one, or a class has no handler that takes its result.</exception>
    public void Bind(Dictionary<Type, CommandBinding> commands)
    {
        foreach (var binding in commands.Values.Where(binding => binding.Preparation is not null).ToArray())
        {
            commands[binding.CommandType] = binding.PreparedBy(_classes.GetValueOrDefault(binding.Preparation!) ?? throw Wrong(
                $"The handler of '{binding.CommandType}' has a [Prepared] parameter, and no class implements " +
                $"{TextOf(binding.Preparation!)}. Implement it and register it with AddPreparation<T>; AddHandlersFrom " +
                "finds it automatically."));
        }
        if (_classes.Keys.FirstOrDefault(prepared => !commands.Values.Any(binding => binding.Preparation == prepared)) is { } unused)
            throw Wrong($"'{_classes[unused].Type}' implements {TextOf(unused)}, and no handler takes the result. Mark a parameter of " +
                "that type with [Prepared].");
    }

    /// <summary>The <see cref="IPrepare{TCommand, TResult}"/> that a class implements.</summary>
    public static Type[] InterfacesOf([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.Interfaces)] Type type) =>
        [.. type.GetInterfaces().Where(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IPrepare<,>))];

    private static string TextOf(Type prepared) =>
        $"IPrepare<{string.Join(", ", prepared.GetGenericArguments().Select(type => type.Name))}>";

    private static DaybookException Wrong(string message) => new(ErrorCode.InvalidArgument, message);
}
