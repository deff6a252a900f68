using Daybook.Projections;

namespace Daybook;

/// <summary>A running book, or a client of one, as the other packages of Daybook see it.</summary>
internal interface IBookHost
{
    /// <summary>The book that this process has opened; null in a client of silos.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host is not running.</exception>
    Book? Local { get; }

    /// <summary>The documents of the projections.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host is not running.</exception>
    ReadModels ReadModels { get; }

    /// <inheritdoc cref="ReadModels.Builds"/>
    ISupervisedSink? Builds { get; }

    /// <summary>The host of an opened or injected book; null for an application's own <see cref="IDaybook"/>.</summary>
    static IBookHost? Of(IDaybook book) => book as IBookHost;

    /// <summary>Waits until requests can be sent to the partitions, wherever they are owned.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: the host is not running. <see cref="ErrorCode.Unavailable"/>:
    /// no silo has responded yet.</exception>
    ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken);
}
