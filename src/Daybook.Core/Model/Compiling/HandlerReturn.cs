using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>Translates what a handler or query returns into a <see cref="Decision"/>.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class HandlerReturn
{
    /// <returns>The call as a decision, and the type of its result if it has one.</returns>
    public static (Expression Call, Type? Result) ToDecision(Expression call, bool isQuery) =>
        isQuery ? (Through(nameof(CommandBinding.Answer), call), call.Type)
        : HandlerFinder.ResultOf(call.Type) is { } result ? (Expression.Property(call, nameof(Decision<>.Whole)), result)
        : (call.Type.IsAssignableTo(typeof(Decision)) ? call : Through(nameof(CommandBinding.Emitting), call), null);

    /// <summary>Whether a type is an event, a base type of events, or a tuple or sequence of those or of objects.</summary>
    public static bool AreEvents(Type type) => IsEvent(type)
        || (type.IsGenericType && type.IsAssignableTo(typeof(ITuple)) && type.GenericTypeArguments.All(IsEvent))
        || type.GetInterfaces().Append(type).Any(face => face is { Name: "IEnumerable`1", GenericTypeArguments: [var item] }
            && (item == typeof(object) || IsEvent(item)));

    private static bool IsEvent(Type type) => FoldForms.IsFolded(Nullable.GetUnderlyingType(type) ?? type);

    private static MethodCallExpression Through(string method, Expression call) =>
        Expression.Call(typeof(CommandBinding), method, null, Expression.Convert(call, typeof(object)));
}
