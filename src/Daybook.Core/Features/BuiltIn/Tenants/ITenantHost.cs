using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>The book that the views of a tenant are made of. Its members ignore the caller's scope.</summary>
internal interface ITenantHost
{
    /// <summary>The scope of the calling code. It exists before the host runs.</summary>
    AmbientTenant Ambient { get; }

    /// <summary>Which keys belong to tenants. It is known before the host runs.</summary>
    ReservedKeys Reserved { get; }

    IEventStore AllStreams { get; }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos.</exception>
    IPersonalData AllPersonalData { get; }

    /// <summary>The host behind a book or a wrapper that forwards <see cref="IDaybook.Streams"/>; null for any other object.</summary>
    static ITenantHost? Behind(IDaybook book) => book as ITenantHost ?? (book.Streams as AmbientStreams)?.Host;

    IReadModel<TDocument> ReadModelIn<TDocument>(TenantScope scope)
        where TDocument : class;

    ValueTask<IPartitionClient> PartitionsAsync(CancellationToken cancellationToken);
}
