using System.Reflection;
using Daybook.Reactions;

namespace Daybook.Projections;

/// <summary>Recognizes the calls by which a consumer can handle an event type that its own code does not mention.</summary>
/// <param name="reader">The consumer's class, all of whose methods are read; null for none.</param>
/// <param name="isApplication">Whether the code of an assembly is followed.</param>
internal sealed class EventEscapes(Type? reader, Func<Assembly, bool> isApplication)
{
    /// <summary>Libraries that store or print what they are given, and do not dispatch on its type. Any other library may.</summary>
    private static readonly string[] s_passive = ["System", "Microsoft", "Npgsql", "Daybook"];

    private static readonly Type[] s_events =
        [typeof(ProjectedEvent), typeof(RecordedEvent), typeof(ProjectionBatch), typeof(ReactionContext)];

    /// <summary>Whether a method hands an event to unknown code, or compares its type with values that may come from elsewhere.</summary>
    /// <param name="calls">What the method calls.</param>
    public bool AreIn(IReadOnlyList<MethodInfo> calls) =>
        calls.Any(call => IsReflective(call) || HandsOver(call)) || (calls.Any(ReadsType) && calls.Any(Compares));

    /// <summary>Whether a method compares the type of an object with other types.</summary>
    public bool ComparesTypes(IReadOnlyList<MethodInfo> calls) =>
        calls.Any(call => call.Name == nameof(Type.IsInstanceOfType))
        || (calls.Any(call => call.Name == nameof(GetType) && call.DeclaringType == typeof(object)) && calls.Any(Compares));

    private static bool IsReflective(MethodInfo call) => call.Name is nameof(Delegate.DynamicInvoke) or nameof(Type.InvokeMember)
        || (call.Name == nameof(MethodBase.Invoke)
            && (call.DeclaringType == typeof(MethodBase) || call.DeclaringType == typeof(MethodInvoker)));

    private static bool ReadsType(MethodInfo call) => (call.Name == nameof(GetType) && call.DeclaringType == typeof(object))
        || (call.Name == $"get_{nameof(RecordedEvent.Type)}" && call.DeclaringType == typeof(RecordedEvent));

    private static bool IsIndirect(MethodInfo call) =>
        call.DeclaringType is { } owner && (owner.IsInterface || owner.IsAssignableTo(typeof(Delegate)));

    private static bool HoldsEvents(Type type) => type.HasElementType ? HoldsEvents(type.GetElementType()!)
        : s_events.Contains(type) || (!type.IsAssignableTo(typeof(Delegate)) && type.GenericTypeArguments.Any(HoldsEvents));

    private bool Compares(MethodInfo call) =>
        call.Name is "op_Equality" or "op_Inequality" or "Equals" or "Contains" or "ContainsKey" or "TryGetValue" or "GetValueOrDefault"
            or "get_Item" or "IndexOf" or "StartsWith" or "EndsWith" or "IsMatch" or "IsAssignableFrom" or "IsAssignableTo"
        || (call.ReturnType != typeof(void) && (IsIndirect(call) || isApplication(call.Module.Assembly))
            && call.GetParameters().Any(each => each.ParameterType == typeof(string) || each.ParameterType == typeof(Type)));

    private bool HandsOver(MethodInfo call)
    {
        var parameters = Array.ConvertAll(call.GetParameters(), each => each.ParameterType);
        var takesEvent = parameters.Any(HoldsEvents);
        if (!takesEvent && !parameters.Contains(typeof(object)))
            return false;
        if (IsIndirect(call) || call.Name == nameof(Type.IsInstanceOfType))
            return true;
        var isVirtual = call is { IsVirtual: true, IsFinal: false } && !call.DeclaringType!.IsAssignableFrom(reader);
        return isApplication(call.Module.Assembly) ? isVirtual
            : (takesEvent && isVirtual) || !s_passive.Contains(call.Module.Assembly.GetName().Name!.Split('.')[0]);
    }
}
