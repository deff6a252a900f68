using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Exploring;

/// <summary>
/// Hashes everything that is reachable from an object, by reflection, so that a field added to a machine counts without being listed here.
/// Hashing too much only makes equal states look different, which costs time.
/// </summary>
internal sealed class StateHash
{
    /// <summary>What never changes, what only saves allocations, and what follows from the journal. Pools of branches count:
    /// whether a branch is new or reused shows in later states.</summary>
    private static readonly Type[] s_ignored =
    [
        typeof(BookModel), typeof(AggregateModel), typeof(CommandBinding<>), typeof(PartitionLimits), typeof(CommandOptions),
        typeof(HandlerWatch), typeof(Delegate), typeof(CommandRuns), typeof(BookNaming),
        typeof(Stack<Batch>), typeof(Stack<BatchMember>), typeof(DecisionPlan), typeof(BatchDecider),
        typeof(CommandWindow), typeof(PlaceIndex),
    ];

    private readonly Dictionary<Type, (int Number, bool IsIgnored, FieldInfo[] Fields)> _types = [];
    private readonly Dictionary<object, int> _seen = new(ReferenceEqualityComparer.Instance);
    private readonly List<byte> _bytes = [];

    public UInt128 Of(params object[] roots)
    {
        _seen.Clear();
        _bytes.Clear();
        Add(roots);
        return MemoryMarshal.Read<UInt128>(SHA256.HashData(CollectionsMarshal.AsSpan(_bytes)));
    }

    private void Add(object? value)
    {
        switch (value)
        {
            case null: Write(-1); break;
            case int number: Write(number); break;
            case long number: Write(number); break;
            case bool flag: Write(flag ? 1 : 0); break;
            case string text: Write(MemoryMarshal.AsBytes(text.AsSpan())); break;
            case byte[] bytes: Write(bytes); break;
            case RecordEncoder encoder: Write(encoder.WrittenSpan); break;
            case Exception error: Add(error.Message); break;
            case IConvertible simple: Add(simple.ToString(null)); break;
            default: AddComposite(value); break;
        }
    }

    private void AddComposite(object value)
    {
        var (number, isIgnored, fields) = Describe(value.GetType());
        if (isIgnored)
            return;
        Write(number);
        if (value is not ValueType && !_seen.TryAdd(value, _seen.Count))
        {
            Write(-2 - _seen[value]);
        }
        else if (value is IEnumerable items and not ValueType && (value is Array || value.GetType().Assembly != typeof(Batch).Assembly))
        {
            foreach (var item in items)
                Add(item);
            Write(long.MinValue);
        }
        else
        {
            foreach (var field in fields)
                Add(field.GetValue(value));
        }
    }

    private (int Number, bool IsIgnored, FieldInfo[] Fields) Describe(Type type)
    {
        if (_types.TryGetValue(type, out var known))
            return known;
        if (type.IsDefined(typeof(InlineArrayAttribute)))
            throw new NotSupportedException($"Reflection sees only the first element of {type}.");
        var lineage = new List<Type>();
        for (var each = type; each is not null; each = each.BaseType)
            lineage.Add(each);
        var isIgnored = lineage.Exists(
            each => s_ignored.Contains(each) || (each.IsGenericType && s_ignored.Contains(each.GetGenericTypeDefinition())));
        const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        return _types[type] = (_types.Count, isIgnored, [.. lineage.SelectMany(each => each.GetFields(Own))]);
    }

    private void Write(long number) => _bytes.AddRange(MemoryMarshal.AsBytes(new ReadOnlySpan<long>(in number)));

    private void Write(ReadOnlySpan<byte> bytes)
    {
        Write(bytes.Length);
        _bytes.AddRange(bytes);
    }
}
