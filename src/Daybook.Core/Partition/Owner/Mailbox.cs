using System.Runtime.InteropServices;

namespace Daybook.Core.Partition;

/// <summary>Many writers, one reader, no lock: writers push onto a list, the reader takes all of it in one step and reverses it.</summary>
internal sealed class Mailbox
{
    private Place _newest;
    private Place _collected; // oldest first, for the reader

    public bool IsEmpty => Volatile.Read(ref _newest.Input) is null && Volatile.Read(ref _collected.Input) is null;

    /// <summary>The input that <see cref="Take"/> will return; null when there is none.</summary>
    public PartitionInput? Next => _collected.Input;

    public void Post(PartitionInput item)
    {
        var newest = Volatile.Read(ref _newest.Input);
        while (true)
        {
            item.Next = newest;
            var seen = Interlocked.CompareExchange(ref _newest.Input, item, newest);
            if (seen == newest)
                return;
            newest = seen;
        }
    }

    /// <summary>Collects what has come, unless some of what was collected before is left.</summary>
    public void Collect() => _collected.Input ??= CollectAll();

    /// <summary>Takes the oldest input that was collected; null when there is none.</summary>
    public PartitionInput? Take() => PartitionInput.Take(ref _collected.Input);

    /// <summary>Takes everything, oldest first, linked by <see cref="PartitionInput.Next"/>.
    /// For a thread that takes the machine away from the reader.</summary>
    public PartitionInput? TakeAll() => Interlocked.Exchange(ref _collected.Input, null) ?? CollectAll();

    private PartitionInput? CollectAll()
    {
        var item = Interlocked.Exchange(ref _newest.Input, null);
        PartitionInput? oldest = null;
        while (item is not null)
        {
            var next = item.Next;
            item.Next = oldest;
            oldest = item;
            item = next;
        }
        return oldest;
    }

    /// <summary>Alone on its cache line, so that writers do not hold up the reader.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 128)]
    private struct Place
    {
        [FieldOffset(64)]
        public PartitionInput? Input;
    }
}
