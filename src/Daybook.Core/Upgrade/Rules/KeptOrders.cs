using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Upgrade;

/// <summary>The projections whose stored builds keep the order in which an earlier release began them. The store and the sink open
/// independently, so the sink's check may have to wait for them. Thread-safe.</summary>
internal sealed class KeptOrders(Scheduler scheduler)
{
    private readonly Signal _learned = new(scheduler);
    private volatile Func<ProjectionId, bool>? _has;

    /// <summary>The text that stands for a projection in the book's record.</summary>
    public static string EntryOf(ProjectionId projection) => $"{projection.Name}/{projection.Version}";

    /// <param name="kept">The entries in the book's record; null for a book that no earlier release has used.</param>
    /// <param name="own">The names of the program's projections. Those of plugins are not recorded, so all of them keep their order.
    /// </param>
    public void Learn(IReadOnlyCollection<string>? kept, IReadOnlyCollection<string> own)
    {
        _has = projection => kept is not null && (kept.Contains(EntryOf(projection)) || !own.Contains(projection.Name));
        _learned.Raise();
    }

    /// <param name="projection">The version whose build has another order than it asks for.</param>
    /// <param name="tried">Waits for the first attempt to open the store. If that fails, the build is not refused.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask<bool> HasAsync(
        ProjectionId projection, Func<CancellationToken, ValueTask> tried, CancellationToken cancellationToken)
    {
        if (_has is null)
            await Task.WhenAny(_learned.WaitForAsync(() => _has is not null, cancellationToken).AsTask(), tried(cancellationToken).AsTask())
                .Unwrap().ConfigureAwait(false);
        return _has?.Invoke(projection) != false;
    }
}
