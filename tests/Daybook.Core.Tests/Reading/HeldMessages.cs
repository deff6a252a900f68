using System.Collections.Concurrent;
using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Reading;

/// <summary>Holds one kind of message between partitions back until they are released.</summary>
internal sealed class HeldMessages<TMessage> : ITransport
{
    private readonly ConcurrentQueue<Action> _held = new();
    private volatile bool _isReleased;

    public void Send(TransactionMessage message, Action<TransactionMessage> deliver)
    {
        if (message is not TMessage && !(message is BundleMessage bundle && bundle.Messages.Exists(m => m is TMessage)))
        {
            deliver(message);
            return;
        }
        _held.Enqueue(() => deliver(message));
        if (_isReleased)
            Release();
    }

    public bool TrySendAway(TransactionMessage message) => false;

    public void Release()
    {
        _isReleased = true;
        while (_held.TryDequeue(out var deliver))
            deliver();
    }
}
