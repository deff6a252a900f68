using System.Collections.Concurrent;
using Daybook.Core.Partition;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>The messages that partitions on different silos send each other, as a test wants them: lost, doubled or late.</summary>
internal sealed class SiloMessages
{
    private readonly ConcurrentQueue<(TransactionMessage Message, Action Send)> _sent = new();

    /// <summary>How many copies of a message arrive now.</summary>
    public Func<TransactionMessage, int> Copies { get; set; } = static _ => 1;

    /// <summary>Whether a message of a kind was sent, be it lost or not.</summary>
    public bool WereSent<TMessage>()
        where TMessage : TransactionMessage => _sent.Any(sent => sent.Message is TMessage);

    /// <summary>Sends everything that was ever sent once more, the last first.</summary>
    public void SendAllAgain()
    {
        foreach (var (_, send) in _sent.Reverse())
            send();
    }

    /// <summary>Has the messages of a silo pass here.</summary>
    public void Join(DaybookBuilder book) => book.Setup.Adjust(seams => seams with { Transport = usual => new Wire(this, usual) });

    private sealed class Wire(SiloMessages messages, ITransport usual) : ITransport
    {
        public void Send(TransactionMessage message, Action<TransactionMessage> deliver) => usual.Send(message, deliver);

        public bool TrySendAway(TransactionMessage message)
        {
            if (message is BundleMessage bundle) // tests choose by the kind of a message, so each travels alone
                return bundle.Messages.TrueForAll(TrySendAway);
            messages._sent.Enqueue((message, () => usual.TrySendAway(message)));
            for (var left = messages.Copies(message); left > 0; left--)
                usual.TrySendAway(message);
            return true;
        }
    }
}
