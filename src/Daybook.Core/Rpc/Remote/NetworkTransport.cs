using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Carries messages by reference within the process, and as bytes to others.</summary>
internal sealed class NetworkTransport(IPartitionNetwork network, MessageCodec codec) : ITransport
{
    public void Send(TransactionMessage message, Action<TransactionMessage> deliver) => deliver(message);

    public bool TrySendAway(TransactionMessage message)
    {
        var encoder = EncoderPool.Take();
        codec.Write(encoder, message);
        network.Send(message.To, encoder.WrittenSpan.ToArray());
        EncoderPool.Return(encoder);
        return true;
    }
}
