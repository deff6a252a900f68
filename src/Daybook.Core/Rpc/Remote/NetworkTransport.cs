using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>Carries messages between partitions as bytes.</summary>
/// <param name="codec">Encodes them.</param>
/// <param name="send">Sends one to another process; null if there is none.</param>
/// <param name="carry">Takes one within this process and calls back to deliver it, any number of times; null to pass it by
/// reference.</param>
internal sealed class NetworkTransport(MessageCodec codec, Action<PartitionId, byte[]>? send, Action<byte[], Action<byte[]>>? carry)
    : ITransport
{
    public void Send(TransactionMessage message, Action<TransactionMessage> deliver)
    {
        if (carry is null)
            deliver(message);
        else
            carry(Encode(message), Decoding(deliver, message is GrantMessage grant ? [.. grant.States] : []));
    }

    public bool TrySendAway(TransactionMessage message)
    {
        send?.Invoke(message.To, Encode(message));
        return send is not null;
    }

    private Action<byte[]> Decoding(Action<TransactionMessage> deliver, StreamState[] granted) =>
        frame => deliver(WithLocalStates(codec.Read(frame), granted));

    /// <summary>The message has not left the process, so states that need a local fold have had one.</summary>
    private static TransactionMessage WithLocalStates(TransactionMessage decoded, StreamState[] granted)
    {
        if (decoded is not GrantMessage { Foreign: { } grant })
            return decoded;
        for (var i = 0; i < grant.States.Length; i++)
        {
            var needsLocalFold = grant.Targets.Span[i].Model?.Dependency is { NeedsLocalFold: true };
            if (needsLocalFold || grant.States[i].State is ForeignState { IsInexact: true })
                grant.States[i] = granted[i];
            else if (grant.States[i].State is ForeignState)
                return decoded;
        }
        return grant;
    }

    private byte[] Encode(TransactionMessage message)
    {
        var encoder = EncoderPool.Take();
        codec.Write(encoder, message);
        var frame = encoder.WrittenSpan.ToArray();
        EncoderPool.Return(encoder);
        return frame;
    }
}
