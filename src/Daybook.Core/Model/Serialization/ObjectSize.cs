using System.Diagnostics.CodeAnalysis;

namespace Daybook.Core.Model;

/// <summary>
/// Estimates the memory of an object and all that it refers to. It reads only fields, so no user code runs, and the result depends neither
/// on the garbage collector nor on the order of a hash table. An object without references counts each time that it is referred to.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class ObjectSize
{
    private const int HeaderBytes = 16;
    private const int ArrayHeaderBytes = 24;

    /// <summary>Up to this size a graph is walked as a tree, without a set of the objects seen. It also bounds the recursion.</summary>
    private const int TreeBytes = 2048;

    /// <summary>The size in bytes, but no more than a limit, at which counting stops.</summary>
    public static int Of(object root, int most)
    {
        var bytes = Own(root, isInline: false, TreeBytes, null);
        if (bytes >= TreeBytes)
        {
            var graph = new Graph();
            graph.Add(root);
            for (bytes = 0; bytes < most && graph.Pending.TryPop(out var next);)
                bytes += Own(next, isInline: false, most - bytes, graph);
        }
        return (int)Math.Min(bytes, most);
    }

    private static long Own(object value, bool isInline, long most, Graph? graph)
    {
        if (value is string text)
            return ArrayHeaderBytes + (2L * text.Length);
        var layout = ObjectLayout.Of(value.GetType());
        if (value is Array array)
            return OfArray(array, layout, most, graph);
        long bytes = isInline ? 0 : HeaderBytes + layout.Bytes;
        foreach (var reference in layout.References)
            bytes += Referenced(reference.Field.GetValue(value), reference.IsInline, most - bytes, graph);
        return bytes;
    }

    private static long OfArray(Array array, ObjectLayout layout, long most, Graph? graph)
    {
        var bytes = ArrayHeaderBytes + (array.LongLength * layout.Bytes);
        if (layout.IsLeaf || bytes >= most)
            return bytes;
        foreach (var element in array)
            bytes += Referenced(element, layout.HasInlineElements, most - bytes, graph);
        return bytes;
    }

    private static long Referenced(object? value, bool isInline, long most, Graph? graph)
    {
        if (value is null || most <= 0)
            return 0;
        if (graph is null || isInline || value is string || ObjectLayout.Of(value.GetType()).IsLeaf)
            return Own(value, isInline, most, graph);
        graph.Add(value);
        return 0;
    }

    private sealed class Graph
    {
        private readonly HashSet<object> _seen = new(ReferenceEqualityComparer.Instance);

        public Stack<object> Pending { get; } = [];

        public void Add(object value)
        {
            if (_seen.Add(value))
                Pending.Push(value);
        }
    }
}
