namespace Daybook.Testing.Clusters;

/// <summary>Carries the messages between the partitions of one process as a network would: loses, duplicates and delays some.</summary>
internal sealed class SimulatedTransport(SimulatedProcess process, SimulatedFaults faults)
{
    public void Send(byte[] message, Action<byte[]> deliver)
    {
        if (faults.Happens(faults.Lost))
            return;
        if (faults.Happens(faults.Doubled))
            Carry(message, deliver);
        Carry(message, deliver);
    }

    private void Carry(byte[] message, Action<byte[]> deliver)
    {
        if (faults.Happens(faults.Delayed))
            _ = DeliverLateAsync(message, deliver);
        else
            process.Queue(() => deliver(message));
    }

    private async Task DeliverLateAsync(byte[] message, Action<byte[]> deliver)
    {
        await Task.Delay(faults.Delay(), process.Time).ConfigureAwait(false);
        deliver(message);
    }
}
