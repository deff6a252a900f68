namespace Daybook.Coordination;

/// <summary>
/// An exclusive claim on a named resource. A lease only decides which process tries to own the resource. For safety, include
/// <see cref="Epoch"/> in every write, so that a later holder can fence this one.
/// </summary>
public interface ILease : IAsyncDisposable
{
    /// <summary>The lease's name.</summary>
    string Name { get; }

    /// <summary>The fencing token: higher than any earlier holder's.</summary>
    Epoch Epoch { get; }

    /// <summary>
    /// Whether the lease is certainly still held, measured on the holder's monotonic clock from when the last acknowledged renewal was sent
    /// (invariant F4).
    /// </summary>
    bool IsValid { get; }

    /// <summary>A token that is cancelled when the lease is permanently lost.</summary>
    CancellationToken Lost { get; }
}
