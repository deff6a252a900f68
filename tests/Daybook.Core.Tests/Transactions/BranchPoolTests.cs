using System.Reflection;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Transactions;

/// <summary>A branch that is reused brings nothing along from its last transaction.</summary>
public sealed class BranchPoolTests
{
    private readonly BranchPool<ParticipantBranch> _pool = new();

    [Fact]
    public void Branch_is_reused_from_the_next_turn_on()
    {
        var branch = Returned(taken: 2, loading: 0);
        Assert.NotSame(branch, _pool.Take());
        _pool.EndTurn();
        Assert.Same(branch, _pool.Take());
        Assert.NotSame(branch, _pool.Take());
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 1)]
    public void Branch_that_waits_for_a_lock_or_a_state_is_neither_cleared_nor_reused(int taken, int loading)
    {
        var branch = Returned(taken, loading);
        _pool.EndTurn();
        Assert.NotSame(branch, _pool.Take());
        Assert.True(branch.IsReleased);
    }

    [Theory]
    [InlineData(typeof(ParticipantBranch))]
    [InlineData(typeof(TransactionBatch))]
    public void Clearing_resets_every_field(Type type)
    {
        var branch = (Branch)Activator.CreateInstance(type)!;
        var fields = new[] { type, typeof(Branch) }
            .SelectMany(each => each.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)).ToArray();
        foreach (var field in fields)
            field.SetValue(branch, Used(field.FieldType));

        branch.Clear();

        Assert.Empty(fields.Where(field => !IsBlank(field.GetValue(branch))).Select(field => field.Name));
    }

    /// <summary>A value that is not the default of its type.</summary>
    private static object Used(Type type)
    {
        if (type.IsPrimitive)
            return Convert.ChangeType(1, type, provider: null);
        if (type.IsEnum)
            return Enum.ToObject(type, 1);
        if (type == typeof(Queue<TransactionId>))
            return new Queue<TransactionId>([default]);
        if (type.GetElementType() is { } element)
        {
            var array = Array.CreateInstance(element, 1);
            array.SetValue(Used(element), 0);
            return array;
        }
        var value = RuntimeHelpers.GetUninitializedObject(type.IsAbstract ? typeof(CommandRequest<string>) : type);
        if (type.IsValueType && type.GetFields(BindingFlags.Instance | BindingFlags.NonPublic).Last(IsPlain) is var field)
            field.SetValue(value, Used(field.FieldType));
        return value;

        static bool IsPlain(FieldInfo field) => field.FieldType.IsPrimitive || field.FieldType.IsEnum;
    }

    private static bool IsBlank(object? value) => value switch
    {
        null => true,
        Array array => array.Cast<object?>().All(IsBlank),
        Queue<TransactionId> queue => queue.Count == 0,
        ValueType => value.Equals(RuntimeHelpers.GetUninitializedObject(value.GetType())),
        _ => false,
    };

    private ParticipantBranch Returned(int taken, int loading)
    {
        var branch = _pool.Take().For(default, new Target[2]);
        (branch.Taken, branch.Loading, branch.IsReleased) = (taken, loading, true);
        _pool.Return(branch);
        return branch;
    }
}
