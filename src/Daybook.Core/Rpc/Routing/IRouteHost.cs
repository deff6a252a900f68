namespace Daybook.Core.Rpc;

/// <summary>What a <see cref="Route"/> needs from its process. A peer is any value that identifies one run of another process.</summary>
internal interface IRouteHost
{
    /// <summary>What this process claims now.</summary>
    Claims Claims { get; }

    /// <summary>The processes that may own partitions, including this one if it may.</summary>
    IEnumerable<object> Candidates();

    /// <summary>Whether a process is known to be unreachable. It must not block.</summary>
    bool HasLeft(object peer);

    /// <summary>Sends one call, which may be lost. Never throws.</summary>
    void Send(object peer, Letter[] letters);

    /// <summary>Runs a request. Never throws.</summary>
    ValueTask<byte[]> AnswerAsync(byte[] request);

    /// <summary>Delivers a message between partitions. Never throws.</summary>
    void Deliver(byte[] message);

    /// <summary>The error of a request to a partition that no process claims.</summary>
    DaybookException NoOwner(PartitionId partition);
}
