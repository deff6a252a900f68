using Daybook.Scheduling;

namespace Daybook.Testing.Clusters;

/// <summary>What a node connects to.</summary>
internal enum LinkTarget
{
    Ledgers,
    Coordinator,
    ReadModels,
    Peers,
}

/// <summary>What does not get through a link.</summary>
[Flags]
internal enum LinkFault
{
    None = 0,

    /// <summary>What the node sends.</summary>
    Outgoing = 1,

    /// <summary>What is sent to the node. Its requests still take effect.</summary>
    Incoming = 2,

    Both = Outgoing | Incoming,

    /// <summary>Nothing gets through, and calls fail at once instead of hanging.</summary>
    Refused = 4 | Both,
}

/// <summary>What is wrong with a server that a node does reach.</summary>
internal enum ServerDefect
{
    None,
    Denied,
    ReadOnly,

    /// <summary>The node's next process is configured with another server.</summary>
    OtherInstance,
}

/// <summary>One node's connection to a server or to its peers. A call whose request or response is dropped hangs until the fault ends, and
/// then fails.</summary>
internal sealed class SimulatedLink
{
    private readonly List<Promise<bool>> _hanging = [];

    public LinkFault Fault
    {
        get;
        set
        {
            field = value;
            _hanging.ForEach(call => call.TrySetResult(true));
            _hanging.Clear();
        }
    }

    public ServerDefect Defect { get; set; }

    /// <summary>Delays each request of a process; null if the server responds at once.</summary>
    public Func<Scheduler, CancellationToken, Task>? Delay { get; set; }

    /// <summary>The error of each read of the book's entries; null if none fails. Trial ledgers stay readable.</summary>
    public ErrorCode? ReadError { get; set; }

    public bool RefusesWrites => Defect is ServerDefect.Denied or ServerDefect.ReadOnly;

    /// <summary>This link, for a call that writes.</summary>
    public SimulatedLink ForWrite() =>
        Defect == ServerDefect.ReadOnly ? throw new DaybookException(ErrorCode.StoreFailed, "The server is read-only.") : this;

    /// <summary>The server at the other end.</summary>
    public T Choose<T>(T shared, Func<T> createOther) => Defect == ServerDefect.OtherInstance ? createOther() : shared;

    public async ValueTask<T> CallAsync<T>(Scheduler process, Func<ValueTask<T>> call, CancellationToken cancellationToken)
    {
        await PassAsync(LinkFault.Outgoing, process, cancellationToken).ConfigureAwait(false);
        var result = await call().ConfigureAwait(false);
        await PassAsync(LinkFault.Incoming, process, cancellationToken).ConfigureAwait(false);
        return result;
    }

    public async ValueTask CallAsync(Scheduler process, Func<ValueTask> call, CancellationToken cancellationToken)
    {
        await PassAsync(LinkFault.Outgoing, process, cancellationToken).ConfigureAwait(false);
        await call().ConfigureAwait(false);
        await PassAsync(LinkFault.Incoming, process, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns at once unless the link drops one of the directions, or the server has a defect or a delay.</summary>
    public async ValueTask PassAsync(LinkFault directions, Scheduler process, CancellationToken cancellationToken)
    {
        if (directions != LinkFault.Incoming && Defect == ServerDefect.Denied)
            throw new DaybookException(ErrorCode.InvalidArgument, "The server denies access.");
        if (directions != LinkFault.Incoming && Delay is { } delay)
            await delay(process, cancellationToken).ConfigureAwait(false);
        if ((Fault & directions) == 0)
            return;
        if (Fault != LinkFault.Refused)
        {
            var ended = new Promise<bool>(process);
            _hanging.Add(ended);
            using var cancelling = cancellationToken.UnsafeRegister(
                (_, token) => ended.TrySetException(new OperationCanceledException(token)), null);
            await ended.Task.ConfigureAwait(false);
        }
        throw directions == LinkFault.Incoming
            ? new InDoubtException(ErrorCode.Unavailable, "The response of the server was lost.")
            : new DaybookException(ErrorCode.Unavailable, "The server cannot be reached.");
    }
}
