using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook;

/// <summary>A running book, or a client of one, as the other packages of Daybook see it.</summary>
internal interface IBookHost : ITenantHost
{
    /// <summary>The book that this process has opened; null in a client of silos.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host is not running.</exception>
    Book? Local { get; }

    /// <summary>The cluster's access to the partitions of this process.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host is not running. <see cref="ErrorCode.NotOwner"/>: the
    /// process is a client.</exception>
    BookNode Node => Local?.Node ?? throw new DaybookException(ErrorCode.NotOwner, "A client owns no partitions.");

    /// <summary>Reaches the other processes of the book; null where one process owns all partitions.</summary>
    IPartitionNetwork? Network { get; }

    /// <summary>The documents of the projections.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host is not running.</exception>
    ReadModels ReadModels { get; }

    /// <inheritdoc cref="ReadModels.Builds"/>
    ISupervisedSink? Builds { get; }

    IPersonalData ITenantHost.AllPersonalData => Local?.AllPersonalData ?? throw new DaybookException(ErrorCode.InvalidArgument,
        "Personal data cannot be managed from a client. Make the call in a process that opens the book, such as a silo.");

    /// <summary>The host of an opened or injected book; null for an application's own <see cref="IDaybook"/>.</summary>
    static IBookHost? Of(IDaybook book) => book as IBookHost;

    /// <summary>The host of an opened book.</summary>
    static IBookHost Of(Book book) => book;

    /// <summary>Waits until requests can be sent to the partitions, wherever they are owned.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host is not running. <see cref="ErrorCode.Unavailable"/>:
    /// no silo has responded yet.</exception>
    ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken);

    /// <summary>Runs the calling method, and all that it starts, in a tenant's scope until the result is disposed.</summary>
    /// <param name="find">Returns the tenant's book whenever the scope is needed; null for no tenant.</param>
    IDisposable EnterTenant(Func<TenantBook?> find) => Ambient.Enter(() => find()?.Scope ?? default);

    /// <inheritdoc cref="Core.Log.ReaderMemory.TryAdmit"/>
    IDisposable? TryAdmitReader() => Local!.Engine.Feeds.Readers.TryAdmit(Local.Engine.Feeds.Partitions);

    /// <summary>The same outside any scope.</summary>
    IDisposable LeaveTenant() => Ambient.Enter(default(TenantScope));

    /// <inheritdoc cref="IRebuildComparison.RunAsync"/>
    ValueTask<List<string>> CompareWithRebuildAsync(string projection, CancellationToken cancellationToken) =>
        Local!.Engine.Local.Features.Get<IRebuildComparison>().RunAsync(projection, cancellationToken);

    IReadModel<TDocument> ITenantHost.ReadModelIn<TDocument>(TenantScope scope) =>
        new InjectedReadModel<TDocument>(() => ReadModels, () => scope, acceptsStoredKeys: false);

    async ValueTask<IPartitionClient> ITenantHost.PartitionsAsync(CancellationToken cancellationToken) =>
        (await ConnectedAsync(cancellationToken).ConfigureAwait(false)).Partitions;
}
