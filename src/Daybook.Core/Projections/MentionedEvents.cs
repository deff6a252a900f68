using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Daybook.Core.Serialization.RoundTrips;
using Daybook.Core.Trimming;

namespace Daybook.Projections;

/// <summary>Finds the stored names of the event types that code mentions, in itself or in the methods of its assembly that it
/// calls.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class MentionedEvents
{
    /// <summary>How many calls are followed: enough for a reader's helpers, without reading the whole application.</summary>
    private const int Depth = 4;

    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private readonly HashSet<string> _names = new(StringComparer.Ordinal);
    private readonly HashSet<MethodBase> _seen = [];
    private readonly Queue<(MethodBase Method, int Depth)> _open = [];

    public static IReadOnlySet<string> In(MethodInfo reader) => new MentionedEvents().Find([reader]);

    public static IReadOnlySet<string> In(Type reader)
    {
        var methods = new List<MethodBase>();
        for (var type = reader; type is not null && type != typeof(object); type = type.BaseType)
            methods.AddRange([.. type.GetMethods(Declared), .. type.GetConstructors(Declared)]);
        return new MentionedEvents().Find(methods);
    }

    private HashSet<string> Find(IEnumerable<MethodBase> methods)
    {
        foreach (var method in methods)
            Follow(method, 0);
        while (_open.TryDequeue(out var next))
        {
            try
            {
                Read(next.Method, next.Depth);
            }
            catch (Exception e) when (e is IOException or TypeLoadException or MissingMemberException or ArgumentException
                or InvalidOperationException)
            {
                // It needs an assembly that is not there, or was made at run time and shows no code.
            }
        }
        return _names;
    }

    private void Read(MethodBase method, int depth)
    {
        foreach (var step in method.GetCustomAttribute<StateMachineAttribute>()?.StateMachineType.GetMethods(Declared) ?? [])
            Follow(step, depth);
        foreach (var member in CodeReferences.WithTypes(method))
        {
            Note(member as Type ?? member.DeclaringType);
            foreach (var argument in member is MethodInfo { IsGenericMethod: true } generic ? generic.GetGenericArguments() : [])
                Note(argument);
            if (member is MethodBase called && called.Module == method.Module && depth < Depth)
                Follow(called, depth + 1);
        }
    }

    private void Follow(MethodBase method, int depth)
    {
        if (_seen.Add(method))
            _open.Enqueue((method, depth));
    }

    private void Note(Type? type)
    {
        if (type?.GetCustomAttribute<EventTypeAttribute>() is { } attribute)
            _names.Add(attribute.Name);
        foreach (var argument in type?.GenericTypeArguments ?? [])
            Note(argument);
    }
}
