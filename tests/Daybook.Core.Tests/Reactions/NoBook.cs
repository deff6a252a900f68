using System.Reflection;
using Daybook.Core.Model;
using Daybook.Reactions;

namespace Daybook.Core.Tests.Reactions;

/// <summary>The book of a reaction that never uses one.</summary>
public class NoBook : DispatchProxy
{
    private readonly AmbientTenant _ambient = new();

    internal static IReactingBook Instance { get; } = Create<IReactingBook, NoBook>();

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        targetMethod?.ReturnType == typeof(AmbientTenant) ? _ambient : throw new NotSupportedException($"{targetMethod} needs a book.");
}
