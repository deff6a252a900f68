using Daybook.Core.Consumers;
using Daybook.Core.Rpc;

namespace Daybook.Cli.Views;

/// <summary>A book to be looked at, wherever it is: its ledgers are read without taking it over, or a node that has it is asked. Each
/// command is written for this alone.</summary>
internal interface IBookView : IAsyncDisposable
{
    /// <summary>All partitions, in order.</summary>
    Task<IReadOnlyList<PartitionReport>> PartitionsAsync(CancellationToken cancellationToken);

    /// <summary>Who holds the leases of the partitions, in order.</summary>
    Task<IReadOnlyList<LeaseReport>> LeasesAsync(CancellationToken cancellationToken);

    /// <summary>The streams whose names begin with something, in any order.</summary>
    IAsyncEnumerable<StreamReport> StreamsAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>The events of a stream, oldest first.</summary>
    /// <param name="stream">The stream.</param>
    /// <param name="from">The version of the first event wanted.</param>
    /// <param name="last">Only as many of the last ones; null for all.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    IAsyncEnumerable<RecordedEvent> EventsAsync(StreamId stream, long from, int? last, CancellationToken cancellationToken);

    /// <summary>The partitions that have events, with all that they hold now. They can be read beyond that.</summary>
    Task<IReadOnlyList<MeasuredFeed>> FeedsAsync(CancellationToken cancellationToken);

    /// <summary>The states of an aggregate at all of its versions.</summary>
    /// <param name="stream">Its stream.</param>
    /// <param name="application">The assembly that folds it; null for none.</param>
    /// <param name="cancellationToken">Stops looking.</param>
    /// <exception cref="DaybookException">There is no such aggregate, or the assembly is missing or wrong.</exception>
    Task<StateHistory> StatesAsync(StreamId stream, string? application, CancellationToken cancellationToken);

    /// <summary>What became of a command.</summary>
    Task<OutcomeReport> OutcomeAsync(CommandId command, CancellationToken cancellationToken);

    /// <summary>The transactions in doubt.</summary>
    Task<TransactionsReport> InDoubtAsync(CancellationToken cancellationToken);

    /// <summary>Has the partitions of transactions in doubt ask again how they ended.</summary>
    /// <param name="partitions">Those that have prepared them.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: nobody here owns them.</exception>
    Task SettleAsync(IEnumerable<int> partitions, CancellationToken cancellationToken);
}
