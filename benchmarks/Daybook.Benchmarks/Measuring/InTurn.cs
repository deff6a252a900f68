namespace Daybook.Benchmarks.Measuring;

/// <summary>Items that many clients take one after the other, over and over.</summary>
internal sealed class InTurn<T>(IEnumerable<T> items)
{
    private readonly T[] _items = [.. items];
    private int _turn;

    public int Count => _items.Length;

    public T Next() => _items[(uint)Interlocked.Increment(ref _turn) % (uint)_items.Length];
}
