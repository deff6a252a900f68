using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Finds the <c>ShouldDelete</c> methods of a state.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated models keep the public methods of their states.")]
internal static class DeletionRules
{
    public const string Name = "ShouldDelete";

    private const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance
        | BindingFlags.FlattenHierarchy;

    public static MethodInfo[] MethodsOf(Type state) => [.. state.GetMethods(All).Where(method => method.Name == Name)];

    /// <returns>Null if the state has none.</returns>
    /// <exception cref="DaybookException">One cannot be called.</exception>
    public static FoldMethods<Func<object, object, EventContext, bool>>? Compile(Type state)
    {
        Dictionary<Type, Func<object, object, EventContext, bool>> rules = [];
        foreach (var method in MethodsOf(state))
        {
            var types = Array.ConvertAll(method.GetParameters(), parameter => parameter.ParameterType);
            var events = Array.FindAll(types, type => type != state && type != typeof(EventContext));
            var why = ForeignMarks.TakesEnvelope(method) ? ForeignMarks.EnvelopeRemedy
                : !method.IsPublic ? "is not public; make it public, or rename it"
                : method.ReturnType != typeof(bool) || method.IsGenericMethod || events is not [{ IsByRef: false }]
                    ? "must return bool, and take one event, and optionally the state and an EventContext"
                : null;
            if (why is not null)
                throw new DaybookException(ErrorCode.InvalidArgument, $"The method {Name} of '{state}' {why}.");
            rules.TryAdd(events[0], (current, @event, context) => (bool)method.Invoke(
                current, BindingFlags.DoNotWrapExceptions, null,
                Array.ConvertAll(types, type => type == state ? current : type == typeof(EventContext) ? context : @event), null)!);
        }
        return rules.Count == 0 ? null : new(state, Name, rules);
    }
}
