namespace Daybook.Coordination;

/// <summary>An exclusive claim on a named resource, like a distributed lock that can expire.</summary>
/// <remarks>
/// A lease only decides which process tries to own the resource. For safety, include <see cref="Epoch"/> in every write, so that a later
/// holder can fence this one.
/// </remarks>
public interface ILease : IAsyncDisposable
{
    /// <summary>The name of the resource that this lease locks.</summary>
    string Name { get; }

    /// <summary>
    /// A number that increases with each new holder of the lease (a fencing token). Stores use it to reject writes from former holders.
    /// </summary>
    Epoch Epoch { get; }

    /// <summary>Whether this process is certain that it still holds the lease.</summary>
    /// <remarks>Validity is measured on the holder's monotonic clock, from when the last acknowledged renewal was sent. A revocable lease
    /// may be renewed only on demand, so call <see cref="ConfirmAsync"/> for it.</remarks>
    bool IsValid { get; }

    /// <summary>
    /// Whether the session that holds the lease is certainly alive. A revocable lease may be gone even so, so use it only for routing and
    /// display. Default: <see cref="IsValid"/>.
    /// </summary>
    bool IsSessionAlive => IsValid;

    /// <summary>A token that is cancelled when the lease is permanently lost.</summary>
    CancellationToken Lost { get; }

    /// <summary>Returns <see cref="IsValid"/>, after renewing a revocable lease that has lapsed. Never throws.</summary>
    ValueTask<bool> ConfirmAsync() => new(IsValid);
}
