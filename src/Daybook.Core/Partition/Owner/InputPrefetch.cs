using System.Runtime.InteropServices;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Prefetches the memory that the commands of a turn will need. A command follows a chain of references to its state, and waits for memory
/// at each. One tight loop for each link lets the waits of all commands overlap.
/// </summary>
internal static class InputPrefetch
{
    private const int LeastTargets = 3, MostTargets = 128;

    [ThreadStatic]
    private static List<StreamHead>? t_heads;

    /// <param name="state">The partition's state, which is only read.</param>
    /// <param name="guard">Looks up ids in other partitions.</param>
    /// <param name="inputs">The first input of a list.</param>
    /// <param name="most">How many inputs the turn takes at most.</param>
    public static void Run(PartitionState state, IdGuard? guard, PartitionInput? inputs, int most)
    {
        if (inputs?.Next is null)
            return;
        var heads = t_heads ??= [];
        Commands(state.Commands, guard, inputs, most);
        Heads(state.Streams, inputs, most, heads);
        States(CollectionsMarshal.AsSpan(heads));
        heads.Clear();
    }

    /// <summary>The same for the streams that a transaction is about to lock.</summary>
    public static void Run(StreamTable streams, ReadOnlySpan<Target> targets)
    {
        if (targets.Length < LeastTargets)
            return;
        var heads = t_heads ??= [];
        Span<uint> hashes = stackalloc uint[Math.Min(targets.Length, MostTargets)];
        for (var i = 0; i < hashes.Length; i++)
            streams.Prefetch(hashes[i] = StreamTable.Hash(targets[i].Stream.Value));
        foreach (var hash in hashes)
        {
            if (streams.Likely(hash) is not { } head)
                continue;
            CacheHint.Prefetch(head);
            heads.Add(head);
        }
        States(CollectionsMarshal.AsSpan(heads));
        heads.Clear();
    }

    private static void Commands(CommandWindow window, IdGuard? guard, PartitionInput? input, int most)
    {
        for (; input is not null && most-- > 0; input = input.Next)
        {
            if (input is not WriteRequest write)
                continue;
            window.Prefetch(write.Id);
            guard?.Prefetch(write.Id);
            CacheHint.Prefetch(write.First.Stream.Value);
            CacheHint.Prefetch(write.Command);
        }
    }

    private static void Heads(StreamTable streams, PartitionInput? input, int most, List<StreamHead> heads)
    {
        for (; input is not null && most-- > 0; input = input.Next)
        {
            if (input is not WriteRequest write || streams.Likely(StreamTable.Hash(write.First.Stream.Value)) is not { } head)
                continue;
            CacheHint.Prefetch(head);
            heads.Add(head);
        }
    }

    private static void States(ReadOnlySpan<StreamHead> heads)
    {
        foreach (var head in heads)
        {
            CacheHint.Prefetch(head.Name);
            CacheHint.Prefetch(head.Hot);
        }
        foreach (var head in heads)
            CacheHint.Prefetch(head.Hot?.State);
    }
}
