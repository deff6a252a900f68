using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>The code that decides commands of one type, in whichever form it was written.</summary>
/// <param name="Source">What declares the parameters, for messages.</param>
/// <param name="Command">The type of the commands.</param>
/// <param name="Parameters">What it takes beside the command.</param>
/// <param name="Call">Given the command and an argument for each parameter, makes the call that returns a <see cref="Decision"/>.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed record HandlerCode(MethodBase Source, Type Command, ParameterInfo[] Parameters,
    Func<Expression, IEnumerable<Expression>, Expression> Call)
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the method has no parameters for a command and a state,
    /// or is generic.</exception>
    public static HandlerCode Of(MethodInfo method)
    {
        if (method.ContainsGenericParameters)
            throw Wrong(method, "it is an open generic; register its class with all type arguments");
        return method.GetParameters() is [var command, _, ..] parameters
            ? new(method, command.ParameterType, parameters[1..], (given, others) => Expression.Call(method, [given, .. others]))
            : throw Wrong(method, "it needs a command and at least one aggregate as parameters, and it has " +
                $"({string.Join(", ", method.GetParameters().Select(parameter => parameter.ParameterType.Name))})");
    }

    public static DaybookException Wrong(MethodBase source, string what) => new(ErrorCode.InvalidArgument,
        $"The handler {source.DeclaringType?.Name}{(source.IsConstructor ? "" : $".{source.Name}")} cannot be used: {what}.");

    /// <summary>Whether both are the same code.</summary>
    public bool Equals(HandlerCode? other) => other?.Source == Source;

    /// <inheritdoc/>
    public override int GetHashCode() => Source.GetHashCode();

    /// <summary>Its declaration, which distinguishes it from others.</summary>
    public override string ToString() =>
        $"{Source.DeclaringType}{(Source.IsConstructor ? "" : $".{Source.Name}")}({string.Join(", ", Source.GetParameters().Select(p => p.ParameterType.Name))})";
}
