using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Folds the states of a committed transaction whose coordinator has another shape of their type. Otherwise each such transaction would
/// make the participant load the stream again, and no snapshot of it would be written.
/// </summary>
internal static class PreparedStates
{
    /// <returns>The writes, each with its state if that can be folded from the cached one.</returns>
    public static StreamWrite[] Complete(PartitionContext context, Branch branch, StreamWrite[] writes)
    {
        foreach (ref readonly var write in writes.AsSpan())
        {
            if (!write.StateIsKnown)
                return FoldUnknown(context, branch, writes);
        }
        return writes;
    }

    private static StreamWrite[] FoldUnknown(PartitionContext context, Branch branch, StreamWrite[] writes)
    {
        var (complete, next) = (new StreamWrite[writes.Length], 0);
        for (var locked = branch.Locked(writes); locked.TryNext(out var head, out var write);)
            complete[next++] = write.StateIsKnown ? write : Fold(context, head, write);
        return complete;
    }

    private static StreamWrite Fold(PartitionContext context, StreamHead head, StreamWrite write)
    {
        // The fold may fail halfway, so it must not change the cached state.
        if (write.Model is not { Dependency: null, NeedsMetadata: false } model || !StateCache.TryGet(head, model, out var cached)
            || !model.Form.IsCopiedToFold(cached))
            return write;
        var state = cached;
        var version = write.FirstVersion;
        context.Watch.Enter(null);
        try
        {
            foreach (var written in write.Events)
            {
                if ((written is TaggedEvent tagged ? tagged.Event : written) is not EventData stored
                    || model.Codec.Guards.MayBeNewer(stored.Type, stored.Data.Span, model.Codec.Transform))
                    return write;
                var place = new EventContext(write.Stream, new StreamVersion(version++), null!);
                if (model.Codec.IsIgnored(stored.Type))
                    model.Skip(ref state, place, isPrivate: state != cached);
                else
                    model.TryFold(ref state, model.Codec.Read(stored, EventOrigin.OfNew(written, place)), place, state != cached);
            }

            return write with { State = state, StateIsKnown = true };
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return write; // the next load reports it, and names the event
        }
        finally
        {
            context.Watch.Leave();
        }
    }
}
