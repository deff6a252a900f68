using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;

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
            creates.TryAdd(FoldForms.EventOf(member, state), Create(member));
        foreach (var method in forms.Applies)
            applies.TryAdd(FoldForms.EventOf(method, state), Apply(method, state));
        foreach (var (type, apply) in forms.Empty is null ? [] : applies)
            creates.Add(type, first => apply(forms.Empty!.Invoke(BindingFlags.DoNotWrapExceptions, null, null, null), first));
        return new(state, AggregateModel.CategoryOf(state), new(state, "Create", creates), new(state, "Apply", applies))
        {
            IsPlainClass = forms.IsPlainClass,
            Id = forms.IsPlainClass ? IdProperty.Of(state) : null,
        };
    }

    private static Func<object, object> Create(MethodBase member)
    {
        var value = Expression.Parameter(typeof(object));
        var @event = Expression.Convert(value, member.GetParameters()[0].ParameterType);
        Expression call = member is MethodInfo method ? Expression.Call(method, @event) : Expression.New((ConstructorInfo)member, @event);
        return Expression.Lambda<Func<object, object>>(call, value).Compile();
    }

    private static Func<object, object, object> Apply(MethodInfo method, Type state)
    {
        ParameterExpression current = Expression.Parameter(typeof(object)), value = Expression.Parameter(typeof(object));
        var call = Expression.Call(method.IsStatic ? null : Expression.Convert(current, state), method, method.GetParameters()
            .Select(each => Expression.Convert(method.IsStatic && each.ParameterType == state ? current : value, each.ParameterType)));
        Expression body = method.ReturnType == typeof(void) ? Expression.Block(call, current) : call;
        return Expression.Lambda<Func<object, object, object>>(body, current, value).Compile();
    }
}
