namespace Daybook;

/// <summary>
/// A named user of the working share. A grant has at least <c>least</c> bytes, even if that is more than the whole share. It has more, up
/// to <c>wanted</c>, as long as it takes no more than half of what is free. Safe for many threads.
/// </summary>
internal sealed class MemoryHolder(string name, WorkingShare share)
{
    /// <summary>Raised after one of its grants was resized or disposed. The caller may hold locks, so only wake a waiter.</summary>
    public event Action? Changed;

    public string Name => name;

    public WorkingShare Share => share;

    /// <summary>The sum of its grants. Changed under the share's lock.</summary>
    internal long Bytes { get; set; }

    /// <summary>How many of its requests are queued. Guarded by the share's lock.</summary>
    internal int Waiting { get; set; }

    /// <summary>Never waits, and overdraws the share if it must. Use it on the command path, and while you hold another grant.</summary>
    public MemoryGrant Take(long least, long wanted) => share.Take(this, least, wanted);

    /// <summary>For optional work, such as reading ahead.</summary>
    /// <returns>Null if memory is short, or others wait for it.</returns>
    public MemoryGrant? TryTake(long least, long wanted) => share.TryTake(this, least, wanted);

    /// <summary>Waits until <paramref name="least"/> bytes are free. The wait always ends: see <see cref="WorkingShare"/>.</summary>
    public ValueTask<MemoryGrant> TakeAsync(long least, long wanted, CancellationToken cancellationToken) =>
        share.TakeAsync(this, least, wanted, least, cancellationToken);

    /// <summary>The same, but if the queue does not move, the grant may be as small as <paramref name="overdue"/>.</summary>
    public ValueTask<MemoryGrant> TakeAsync(long least, long wanted, long overdue, CancellationToken cancellationToken) =>
        share.TakeAsync(this, least, wanted, overdue, cancellationToken);

    internal void Resize(MemoryGrant grant, long bytes, bool dispose)
    {
        share.Resize(grant, bytes, dispose);
        Changed?.Invoke();
    }
}

/// <summary>Bytes of the working share, held until it is disposed. Safe for many threads, and may be disposed more than once.</summary>
internal sealed class MemoryGrant(MemoryHolder holder) : IDisposable
{
    public MemoryHolder Holder => holder;

    /// <summary>Set only by the share.</summary>
    public long Bytes { get; set; }

    /// <inheritdoc cref="Bytes"/>
    public bool IsDisposed { get; set; }

    /// <summary>Records what is really held, whether less or more. It never waits, and does nothing after disposal.</summary>
    public void Resize(long bytes) => holder.Resize(this, bytes, dispose: false);

    /// <summary>Like <see cref="Resize"/>, but grows only if <see cref="MemoryHolder.TryTake"/> would grant the difference.</summary>
    public bool TryResize(long bytes) => holder.Share.TryResize(this, bytes);

    public void Dispose() => holder.Resize(this, 0, dispose: true);
}
