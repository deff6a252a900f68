using System.Runtime.InteropServices;

namespace Daybook.Core.Partition;

/// <summary>
/// Lets the votes, commits and acknowledgements that a turn has for one partition travel as one message. They are only a few ids each, and
/// a durable entry releases many at once. Nothing is delayed for this.
/// </summary>
internal sealed class MessageBundler
{
    /// <summary>A turn with fewer messages has too little to gain.</summary>
    private const int LeastMessages = 4;

    private readonly Dictionary<PartitionId, int> _firstTo = [];

    /// <summary>Moves such messages forward, into a bundle that takes the place of the first one.</summary>
    public void Bundle(List<TransactionMessage> messages)
    {
        if (messages.Count < LeastMessages)
            return;
        var all = CollectionsMarshal.AsSpan(messages);
        var kept = 0;
        foreach (var message in all)
        {
            if (BundleMessage.Takes(message) && !_firstTo.TryAdd(message.To, kept))
                Join(ref all[_firstTo[message.To]], message);
            else
                all[kept++] = message;
        }
        CollectionsMarshal.SetCount(messages, kept);
        _firstTo.Clear();
    }

    private static void Join(ref TransactionMessage first, TransactionMessage next)
    {
        var bundle = first as BundleMessage ?? new BundleMessage([first]);
        bundle.Messages.Add(next);
        first = bundle;
    }
}
