using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>A running book, or a client of one, as the other packages of Daybook see it.</summary>
internal interface IBookHost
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

    /// <summary>Which keys belong to tenants. It is known before the host runs.</summary>
    ReservedKeys Reserved { get; }

    /// <summary>The host of an opened or injected book; null for an application's own <see cref="IDaybook"/>.</summary>
    static IBookHost? Of(IDaybook book) => book as IBookHost;

    /// <summary>The host of an opened book.</summary>
    static IBookHost Of(Book book) => book;

    /// <summary>Waits until requests can be sent to the partitions, wherever they are owned.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host is not running. <see cref="ErrorCode.Unavailable"/>:
    /// no silo has responded yet.</exception>
    ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken);
}
