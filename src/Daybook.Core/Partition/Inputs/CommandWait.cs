namespace Daybook.Core.Partition;

/// <summary>Who waits for a command in a cluster, and how far it has come. An owner's turns change it; see
/// <see cref="CommandDeadlines"/>.</summary>
internal struct CommandWait
{
    private States _states;

    [Flags]
    private enum States : byte
    {
        None = 0,
        Limited = 1,
        Local = 2,
        Decided = 4,
        Withdrawn = 8,
    }

    /// <summary>The caller is in this process, and <see cref="Request.StartedAt"/> is the time of its call.</summary>
    public static CommandWait Local => new() { _states = States.Limited | States.Local };

    /// <summary>The caller is in another process, and <see cref="Request.StartedAt"/> is the time of the request's arrival.</summary>
    public static CommandWait Remote => new() { _states = States.Limited };

    /// <summary>False outside a cluster, where a caller waits as long as it takes.</summary>
    public readonly bool IsLimited => (_states & States.Limited) != 0;

    public readonly bool IsLocal => (_states & States.Local) != 0;

    /// <summary>Whether this attempt may be recorded. It is false again when its transaction has aborted and starts over.</summary>
    public bool IsDecided
    {
        readonly get => (_states & States.Decided) != 0;
        set => _states = value ? _states | States.Decided : _states & ~States.Decided;
    }

    /// <summary>The caller has its response, so the command must not be decided from now on.</summary>
    public readonly bool IsWithdrawn => (_states & States.Withdrawn) != 0;

    public void Withdraw() => _states |= States.Withdrawn;
}
