using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Daybook.Core.Model;

/// <summary>One deep copy. It uses a work list instead of recursion, because a linked list can be longer than the stack.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class CopyPass : IDisposable
{
    /// <summary>A thread does not keep the tables of a larger copy.</summary>
    private const int MostReused = 32 * 1024;

    [ThreadStatic]
    private static CopyPass? t_idle;

    private readonly Dictionary<object, object> _copies = new(ReferenceEqualityComparer.Instance);
    private readonly List<(object Original, object Copy, CopyPlan Plan)> _work = [];
    private StateCopier? _copier;

    public static CopyPass Begin(StateCopier copier)
    {
        var pass = t_idle ?? new CopyPass();
        t_idle = null;
        pass._copier = copier;
        return pass;
    }

    public object Run(object root, CopyPlan plan)
    {
        var result = plan.IsShared ? root : CopyOf(root, plan);
        for (var i = 0; i < _work.Count; i++)
            CopyParts(_work[i].Copy, _work[i].Plan);
        for (var i = _work.Count - 1; i >= 0; i--)
        {
            var (original, copy, its) = _work[i];
            its.Hashed?.Rehash(original, copy);
        }
        return result;
    }

    public void Dispose()
    {
        if (_copies.Count > MostReused)
            return;
        // Clearing costs as much as the largest copy so far, and most copies are small.
        if (_copies.Count < _copies.Capacity / 64)
        {
            foreach (var original in _copies.Keys)
                _copies.Remove(original);
        }
        else
        {
            _copies.Clear();
        }
        _work.Clear();
        _copier = null;
        t_idle = this;
    }

    private object? Visit(object? value)
    {
        if (value is null or string)
            return value;
        var plan = _copier!.PlanOf(value.GetType());
        var isShared = plan.IsShared || value is Array { Length: 0 } || plan.Statics?.Contains(value) == true;
        return isShared ? value : _copier.Replace?.Invoke(value) ?? CopyOf(value, plan);
    }

    private object CopyOf(object value, CopyPlan plan)
    {
        if (_copies.TryGetValue(value, out var copy))
            return copy;
        copy = value is Delegate bound ? Rebind(bound) : ShallowCopy.Of(value);
        _copies[value] = copy;
        if (!plan.IsFlat)
            _work.Add((value, copy, plan));
        return copy;
    }

    /// <summary>A lambda that has captured the state must see the copy.</summary>
    private Delegate Rebind(Delegate original)
    {
        if (!original.HasSingleTarget)
            return Delegate.Combine([.. original.GetInvocationList().Select(Rebind)])!;
        var target = Visit(original.Target);
        return target == original.Target ? original : original.Method.CreateDelegate(original.GetType(), target);
    }

    private void CopyParts(object copy, CopyPlan plan)
    {
        foreach (var field in plan.Fields)
        {
            var value = field.GetValue(copy);
            if (field.FieldType.IsValueType)
                field.SetValue(copy, CopyStruct(value));
            else if (Visit(value) is var part && part != value)
                field.SetValue(copy, part);
        }
        if (plan.Elements is { IsValueType: true })
            CopyStructs((Array)copy);
        else if (plan.Elements is not null)
            CopyReferences((Array)copy);
    }

    /// <summary>Changes a box that nothing else refers to.</summary>
    private object? CopyStruct(object? box)
    {
        if (box is null)
            return null;
        CopyParts(box, _copier!.PlanOf(box.GetType()));
        return box;
    }

    private void CopyReferences(Array array)
    {
        ref var first = ref Unsafe.As<byte, object?>(ref MemoryMarshal.GetArrayDataReference(array));
        foreach (ref var element in MemoryMarshal.CreateSpan(ref first, array.Length))
            element = Visit(element);
    }

    private void CopyStructs(Array array)
    {
        var indices = new int[array.Rank];
        for (var i = 0; i < array.Length; i++)
        {
            for (int dimension = array.Rank - 1, rest = i; dimension >= 0; rest /= array.GetLength(dimension--))
                indices[dimension] = array.GetLowerBound(dimension) + (rest % array.GetLength(dimension));
            array.SetValue(CopyStruct(array.GetValue(indices)), indices);
        }
    }
}
