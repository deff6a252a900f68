using Daybook.Core.Common;
using Daybook.Core.Partition;

namespace Daybook.Testing.Clusters;

/// <summary>Carries messages between partitions as bytes, as between processes: loses some, doubles some,
/// and delivers each when it likes.</summary>
/// <param name="process">The process.</param>
/// <param name="faults">How often messages go astray.</param>
/// <param name="codec">Their bytes.</param>
/// <param name="away">Takes those for other processes.</param>
internal sealed class SimulatedTransport(SimulatedProcess process, SimulatedFaults faults, MessageCodec codec, ITransport away) : ITransport
{
    public void Send(TransactionMessage message, Action<TransactionMessage> deliver)
    {
        if (faults.Happens(faults.Lost))
            return;
        using var encoder = new RecordEncoder();
        codec.Write(encoder, message);
        var frame = encoder.WrittenSpan.ToArray();
        if (faults.Happens(faults.Doubled))
            Carry(frame, deliver);
        Carry(frame, deliver);
    }

    public bool TrySendAway(TransactionMessage message) => away.TrySendAway(message);

    private void Carry(byte[] frame, Action<TransactionMessage> deliver)
    {
        if (faults.Happens(faults.Delayed))
            _ = DeliverLateAsync(frame, deliver);
        else
            process.Queue(() => deliver(codec.Read(frame)));
    }

    private async Task DeliverLateAsync(byte[] frame, Action<TransactionMessage> deliver)
    {
        await Task.Delay(faults.Delay(), process.Time).ConfigureAwait(false);
        deliver(codec.Read(frame));
    }
}
