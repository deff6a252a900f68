using System.Buffers;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Serializes the small states of a flush, outside the owner's turn.</summary>
internal sealed class InlineStates(PartitionServices services)
{
    /// <summary>Whether a serializer has not returned. Its thread may still change the heads of its flush.</summary>
    public bool HasHung { get; private set; }

    /// <summary>Whether the states of an aggregate are stored with their heads. Without a known fold, nothing would notice when
    /// <c>Apply</c> changes, not even for a stream that is too short for a snapshot.</summary>
    public static bool Suit(AggregateModel model, PartitionLimits limits) =>
        limits.SnapshotEvery > 0 && model is { Dependency: null, Form.IsStored: true, Fold.Written: not 0 };

    /// <summary>Gives the heads their states. One that cannot be written is left out, which costs only speed.</summary>
    public async ValueTask AddAsync(HeadFlush flush)
    {
        if (HasHung || !flush.Heads.Any(head => Suits(head.Model, head.State)))
            return;
        await WatchAsync((buffer, watch) =>
        {
            foreach (ref var head in flush.Heads.AsSpan())
            {
                if (Suits(head.Model, head.State) && TryWrite(head.Name, head.Model!, head.State!, buffer, watch))
                    head.Head = head.Head with { State = new(head.Head.Version, head.Model!.Fingerprint, buffer.Copy()) };
            }
        }).ConfigureAwait(false);
    }

    /// <summary>Whether a flush would store a state. If not, a read must leave its head clean, or each would write it again.</summary>
    public async ValueTask<bool> FitsAsync(string stream, AggregateModel? model, object? state)
    {
        var fits = false;
        if (!HasHung && Suits(model, state))
            await WatchAsync((buffer, watch) => fits = TryWrite(stream, model!, state!, buffer, watch)).ConfigureAwait(false);
        return fits;
    }

    private async ValueTask WatchAsync(Action<SmallBuffer, FoldWatch> serialize)
    {
        try
        {
            await FoldWatch.RunAsync(services.Scheduler, services.Time, services.Limits.HandlerTimeout, watch =>
            {
                using var buffer = new SmallBuffer();
                serialize(buffer, watch);
                return default;
            }).ConfigureAwait(false);
        }
        catch (DaybookException) // each further attempt would lose another thread
        {
            HasHung = true;
        }
    }

    private bool Suits(AggregateModel? model, object? state) =>
        model is not null && state is not null && Suit(model, services.Limits) && model.Form.IsCopiedToFold(state);

    private static bool TryWrite(string stream, AggregateModel model, object state, SmallBuffer buffer, FoldWatch watch)
    {
        buffer.Length = 0;
        watch.Enter(stream);
        try
        {
            model.Form.WriteUnchecked(state, buffer);
            return buffer.Length <= InlineState.MostBytes && model.Form.WhyNotEqual(state, buffer.Written) is null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
        finally
        {
            watch.Leave();
        }
    }

    /// <summary>Stops the serializer of a large state early.</summary>
    private sealed class SmallBuffer : IBufferWriter<byte>, IDisposable
    {
        private readonly byte[] _bytes = BufferPool<byte>.Instance.Rent(32 * 1024);
        private Memory<byte> _free;

        public int Length { get; set; }

        public ReadOnlySpan<byte> Written => _bytes.AsSpan(0, Length);

        /// <summary>The copies share arrays, because each object that outlives a garbage collection makes it longer.</summary>
        public ReadOnlyMemory<byte> Copy()
        {
            if (_free.Length < Length)
                _free = new byte[16 * 1024];
            var copy = _free[..Length];
            _bytes.AsMemory(0, Length).CopyTo(copy);
            _free = _free[Length..];
            return copy;
        }

        public void Dispose() => BufferPool<byte>.Instance.Return(_bytes);

        public void Advance(int count) => Length += count;

        public Memory<byte> GetMemory(int sizeHint = 0) => Length + Math.Max(sizeHint, 1) <= _bytes.Length
            ? _bytes.AsMemory(Length)
            : throw new DaybookException(ErrorCode.TooLarge, "The state is too large to be stored with its head.");

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
    }
}
