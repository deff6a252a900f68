using Daybook.Core.Log;
using Daybook.Projections;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Books;

/// <summary>The book that a dashboard shows.</summary>
/// <param name="services">The container of the host.</param>
/// <param name="key">Under which the book is there; null for none.</param>
internal sealed class ShownBook(IServiceProvider services, string? key)
{
    private IDaybook Injected => services.GetRequiredKeyedService<IDaybook>(key);

    /// <summary>Its key; null for none.</summary>
    public string? Key => key;

    /// <summary>Its clock.</summary>
    public TimeProvider Time { get; } = services.GetRequiredService<TimeProvider>();

    /// <summary>The book itself; null in a process that is only a client of others.</summary>
    /// <exception cref="DaybookException">It is not open.</exception>
    public Book? Own => (Injected as IOpenedBook)?.Opened;

    /// <summary>Builds its read models anew while they are read; null where they cannot be.</summary>
    public ISupervisedSink? Builds => ServiceOf<IReadModelSource>()?.Builds;

    /// <summary>Moves its partitions; null in a book that one process owns.</summary>
    public IPartitionNetwork? Mover => ServiceOf<IBookHost>()?.Network;

    /// <summary>A service of the book that it may have or not.</summary>
    public T? ServiceOf<T>()
        where T : class => services.GetKeyedService<T>(key);

    /// <summary>Its ledgers and records; null where they are out of reach, as for a client of silos, and while they are not open.</summary>
    public StoredBook? Storage => Own?.Storage.Value;

    /// <summary>Which ledgers the journal of a partition has; null where that is out of reach.</summary>
    public async ValueTask<JournalManifest?> ManifestAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        var key = JournalIdentity.KeyOf(partition);
        return Storage is { } storage
            ? await new ManifestRecord(storage.Coordinator, key).ReadWholeAsync(cancellationToken).ConfigureAwait(false)
            : null;
    }

    /// <summary>What reaches all of its partitions.</summary>
    /// <exception cref="DaybookException">It is not open, or the application has put an object of its own in its place.</exception>
    public ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken) => Injected is IConnectedBook connected
        ? connected.ConnectedAsync(cancellationToken)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The dashboard shows the book that AddDaybook injects; '{Injected.GetType()}' has replaced it.");
}
