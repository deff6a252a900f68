using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using Daybook.Generated;

namespace Daybook.Core.Model;

/// <summary>Compiles all <see cref="FoldForms"/> to the two that the engine calls: event to state, and state and event to state.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class FoldCompiler
{
    /// <exception cref="DaybookException">The type is no state, or a method of it cannot be used.</exception>
    public static AggregateModel Compile(Type state)
    {
        var forms = new FoldForms(state);
        forms.Check();
        var (creates, applies) = (new Dictionary<Type, Func<object, object>>(), new Dictionary<Type, Func<object, object, object>>());
        foreach (var member in forms.Creates)
            creates.TryAdd(FoldForms.EventOf(member, state), Create(member, forms.TakesContext));
        foreach (var method in forms.Applies)
            applies.TryAdd(FoldForms.EventOf(method, state), Apply(method, state, forms.TakesContext));
        foreach (var (type, apply) in forms.Empty is null ? [] : applies)
            creates.Add(type, first => apply(forms.Empty!.Invoke(BindingFlags.DoNotWrapExceptions, null, null, null), first));
        return new(state, AggregateModel.CategoryOf(state), new(state, "Create", creates), new(state, "Apply", applies))
        {
            IsPlainClass = forms.IsPlainClass,
            WrapsEvents = forms.TakesContext,
        };
    }

    private static Func<object, object> Create(MethodBase member, bool isWrapped)
    {
        var value = Expression.Parameter(typeof(object));
        var given = member.GetParameters().Select(each => Argument(value, each.ParameterType, isWrapped));
        Expression call = member is MethodInfo method ? Expression.Call(method, given) : Expression.New((ConstructorInfo)member, given);
        return Expression.Lambda<Func<object, object>>(call, value).Compile();
    }

    private static Func<object, object, object> Apply(MethodInfo method, Type state, bool isWrapped)
    {
        ParameterExpression current = Expression.Parameter(typeof(object)), value = Expression.Parameter(typeof(object));
        var typed = Expression.Convert(current, state);
        var call = Expression.Call(method.IsStatic ? null : typed, method, method.GetParameters()
            .Select(each => method.IsStatic && each.ParameterType == state ? typed : Argument(value, each.ParameterType, isWrapped)));
        Expression body = method.ReturnType == typeof(void) ? Expression.Block(call, current) : call;
        return Expression.Lambda<Func<object, object, object>>(body, current, value).Compile();
    }

    /// <summary>The event or its context.</summary>
    private static UnaryExpression Argument(Expression value, Type parameter, bool isWrapped)
    {
        var part = parameter == typeof(EventContext) ? nameof(EventWithContext.Context) : nameof(EventWithContext.Event);
        var given = isWrapped ? Expression.Property(Expression.Convert(value, typeof(EventWithContext)), part) : value;
        return Expression.Convert(given, parameter);
    }
}
