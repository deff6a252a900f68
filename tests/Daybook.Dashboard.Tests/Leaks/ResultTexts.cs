using System.Collections;
using System.Reflection;
using System.Text;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests.Leaks;

/// <summary>Collects all text that can be reached from the result of a call.</summary>
internal sealed class ResultTexts
{
    private const int MostDepth = 12;

    private static readonly MethodInfo s_take =
        typeof(ResultTexts).GetMethod(nameof(TakeAsync), BindingFlags.NonPublic | BindingFlags.Static)!;

    private readonly StringBuilder _text = new();

    public override string ToString() => _text.ToString();

    /// <param name="result">A value, task or sequence.</param>
    /// <param name="length">How many items of a sequence to read.</param>
    public async Task AddAsync(object? result, int length = int.MaxValue)
    {
        var type = result?.GetType();
        if (result is Task task)
        {
            await task;
            await AddAsync(type!.GetProperty("Result")?.GetValue(task));
        }
        else if (type?.GetInterface(typeof(IAsyncEnumerable<>).Name) is { } sequence)
        {
            await AddAsync(s_take.MakeGenericMethod(sequence.GenericTypeArguments).Invoke(null, [result, length]));
        }
        else if (type?.GetMethod("AsTask") is { } asTask)
        {
            await AddAsync(asTask.Invoke(result, null));
        }
        else if (result is DocumentQuery<Level> query)
        {
            await AddAsync(query.PageAsync(100).AsTask());
        }
        else
        {
            Add(result, 0);
        }
    }

    /// <summary>A subscription gives no event before the last one was looked at.</summary>
    private static Task<List<T>> TakeAsync<T>(IAsyncEnumerable<T> items, int length) => items.Take(length)
        .Where(item => item is not DeliveredEvent { Recorded: null }).ToListAsync().AsTask().WaitAsync(Wait.Limit);

    private void Add(object? value, int depth)
    {
        Assert.True(depth < MostDepth, $"A {value?.GetType()} is nested too deeply to be searched.");
        switch (value)
        {
            case null or IDaybook or IEventStore or IPersonalData or IDeadLetters or IProjections or IReadModel<Level> or IEventFeed:
                break; // their members are called in turn
            case ReadOnlyMemory<byte> bytes:
                _text.AppendLine(Encoding.UTF8.GetString(bytes.Span));
                break;
            case string or IFormattable or Exception or MemberInfo or bool:
                _text.AppendLine(value.ToString());
                break;
            case IEnumerable items:
                foreach (var item in items)
                    Add(item, depth + 1);
                break;
            default:
                foreach (var part in PartsOf(value))
                    Add(part, depth + 1);
                break;
        }
    }

    /// <summary>The public properties and fields, and the body of an event.</summary>
    private static IEnumerable<object?> PartsOf(object value)
    {
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
        var type = value.GetType();
        var getters = type.GetProperties(Public).Where(each => each.PropertyType != type && !each.PropertyType.IsByRefLike)
            .Select(each => each.GetMethod)
            .Concat(type.GetMethods(Public).Where(each => each is { Name: "Deserialize", IsGenericMethod: false }));
        return getters.Where(getter => getter is { IsPublic: true } && getter.GetParameters().Length == 0)
            .Select(getter => Get(getter!, value))
            .Concat(type.GetFields(Public).Select(field => field.GetValue(value)));
    }

    /// <summary>Only the recorded events of a stream's read can be deserialized.</summary>
    private static object? Get(MethodInfo getter, object value)
    {
        try
        {
            return getter.Invoke(value, BindingFlags.DoNotWrapExceptions, null, null, null);
        }
        catch (DaybookException e) when (value is RecordedEvent && e.Code == ErrorCode.InvalidArgument)
        {
            return e;
        }
    }
}
