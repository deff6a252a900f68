namespace Daybook.Core.Model;

/// <summary>An <see cref="IValueTransform"/> or a decision needs something that is not in memory, such as a key. A caller that can wait
/// loads it and tries again.</summary>
internal abstract class LoadNeededException(string message) : DaybookException(ErrorCode.Unavailable, message)
{
    /// <summary>Loads what several attempts have missed, with as few requests as possible.</summary>
    public static async ValueTask LoadAsync(IReadOnlyCollection<LoadNeededException> missed, CancellationToken cancellationToken)
    {
        foreach (var batch in missed.GroupBy(needed => needed.BatchKey))
            await batch.First().LoadBatchAsync(batch, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The error for commands whose load has thrown something other than a <see cref="DaybookException"/>.</summary>
    public abstract DaybookException LoadFailed(Exception cause);

    /// <summary>Equal for the exceptions that one request can serve.</summary>
    protected abstract object BatchKey { get; }

    /// <summary>Loads what exceptions with this one's <see cref="BatchKey"/> need.</summary>
    protected abstract ValueTask LoadBatchAsync(IEnumerable<LoadNeededException> batch, CancellationToken cancellationToken);
}

/// <summary>An <see cref="IValueTransform"/> must not store a value. The command that emitted it is rejected.</summary>
internal abstract class ValueRejectedException(string reason, string message) : DaybookException(ErrorCode.InvalidArgument, message)
{
    public Rejection Rejection => Decision.Reject(reason, Message);
}
