using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace Daybook;

#pragma warning disable RS0030 // small arrays stay in the shared pool

/// <summary>
/// An array pool with a limit in bytes. The runtime's shared pool keeps dozens of arrays of every size for each core, and one for each
/// thread, so a single burst of large buffers would stay on the heap. Thread-safe.
/// </summary>
/// <param name="mostBytes">The total size of the idle large arrays. The oldest are dropped first.</param>
internal sealed class BufferPool<T>(int mostBytes)
{
    private const int SmallBytes = 16 * 1024;

    private readonly int _smallLength = 1 << BitOperations.Log2((uint)(SmallBytes / Unsafe.SizeOf<T>()));
    private readonly int _mostLength = mostBytes / Unsafe.SizeOf<T>();
    private readonly Lock _lock = new();
    private readonly List<T[]> _idle = [];
    private int _idleLength;

    public static BufferPool<T> Instance { get; } = new(HeapLimit.Fraction(64, 4 << 20, 16 << 20) / (typeof(T) == typeof(byte) ? 1 : 4));

    /// <summary>An array of at least a length, with any content.</summary>
    public T[] Rent(int length) => length <= _smallLength ? ArrayPool<T>.Shared.Rent(length) : RentLarge(length);

    /// <summary>Takes back a rented array, which its user must not touch again.</summary>
    public void Return(T[] array, bool clearArray = false)
    {
        if (clearArray)
            Array.Clear(array);
        if (array.Length <= _smallLength)
            ArrayPool<T>.Shared.Return(array);
        else if (array.Length <= _mostLength)
            Keep(array);
    }

    private T[] RentLarge(int least)
    {
        var length = least > _mostLength ? least : (int)BitOperations.RoundUpToPowerOf2((uint)least);
        lock (_lock)
        {
            for (var i = _idle.Count - 1; i >= 0; i--)
            {
                if (_idle[i].Length == length)
                    return Remove(i);
            }
        }
        return GC.AllocateUninitializedArray<T>(length);
    }

    private void Keep(T[] array)
    {
        lock (_lock)
        {
            _idle.Add(array);
            _idleLength += array.Length;
            while (_idleLength > _mostLength)
                Remove(0);
        }
    }

    private T[] Remove(int index)
    {
        var array = _idle[index];
        _idle.RemoveAt(index);
        _idleLength -= array.Length;
        return array;
    }
}
