using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>The <c>Handle</c> methods that were not registered. One that other code calls is a helper; any other is a mistake.</summary>
internal sealed class SkippedHandlers
{
    private readonly List<(MethodInfo Method, Type Command, string Why)> _unusable = [];
    private readonly List<(MethodInfo Method, Type Command)> _overruled = [];

    /// <summary>Why a method is not the handler, by the type of its command.</summary>
    public Dictionary<Type, string> Reasons =>
        _unusable.DistinctBy(each => each.Command).ToDictionary(each => each.Command, each => each.Why);

    /// <summary>Notes a method that cannot be a handler, or is not declared to be one.</summary>
    public void AddUnusable(MethodInfo method, Type command, string why) => _unusable.Add((method, command, why));

    /// <summary>Notes a method that is declared to be a handler, although its command has another.</summary>
    public void AddOverruled(MethodInfo method, Type command) => _overruled.Add((method, command));

    /// <summary>Each finding is a sentence with its remedy.</summary>
    /// <param name="handlers">The registered handlers, by the type of their command.</param>
    /// <param name="isPartial">See <see cref="BookModelBuilder.IsPartial"/>.</param>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    public IEnumerable<string> Findings(IReadOnlyDictionary<Type, CommandBinding> handlers, bool isPartial)
    {
        foreach (var (method, command, why) in isPartial ? [] : _unusable)
        {
            if (!handlers.ContainsKey(command) && !Callers.Exist(method, command))
                yield return $"Commands of type '{command}' have no handler. {why}";
        }
        foreach (var (method, command) in _overruled)
        {
            var used = handlers.GetValueOrDefault(command)?.Method;
            if (used != method && !Callers.Exist(method, used?.DeclaringType ?? command))
                yield return $"Two handlers take commands of type '{command}', and {method.DeclaringType}.Handle is never called" +
                    $"{(used is null ? "" : $", because {used.DeclaringType}.Handle is the handler")}. Remove one of them.";
        }
    }
}
