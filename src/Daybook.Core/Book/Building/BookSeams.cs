using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;

namespace Daybook;

/// <summary>Parts of a book that have no option: a simulation and a cluster bring their own.</summary>
internal sealed record BookSeams
{
    /// <summary>Carries the messages between the partitions of this process as bytes; null to pass them by reference.</summary>
    public Action<byte[], Action<byte[]>>? Carry { get; init; }

    /// <summary>Wraps the transport of messages, for tests that observe or change them.</summary>
    public Func<ITransport, ITransport> Transport { get; init; } = static transport => transport;

    /// <summary>Wraps what the search for a command id asks of other partitions, for tests that observe or change it.</summary>
    public Func<IIdPeers, IIdPeers> IdPeers { get; init; } = static peers => peers;

    /// <summary>False for tests of a cluster in which a process of 0.6.0 does not claim command ids.</summary>
    public bool ClaimsIds { get; init; } = true;

    /// <summary>Wraps the steps of all jobs, for tests that inject faults.</summary>
    public Func<Job, JobStep, JobStep>? Steps { get; init; }

    /// <summary>The features that attach to the book. A test may add its own.</summary>
    public IReadOnlyList<BookFeature> Features { get; init; } = BookFeatures.All;

    /// <summary>Reaches partitions that other processes own. Null where one process owns the whole book.</summary>
    public IPartitionNetwork? Network { get; init; }

    /// <summary>The processes that cache moved ledgers together with this one; null where there are none.</summary>
    public ICachePeers? CachePeers { get; init; }

    /// <summary>What another book of this builder was opened with, to be used once more; null to build it.</summary>
    public BookModel? Model { get; init; }

    /// <summary>Distinguishes the metrics of the book from those of others in the process; null for a book without metrics and traces.
    /// </summary>
    public string? ObservedAs { get; init; } = "";

    /// <summary>Whether the book checks its key store and its unique values when it opens.</summary>
    public bool IsChecked { get; init; } = true;

    /// <summary>Throws for a stream that needs all its events, though it belongs to no aggregate.</summary>
    public Action<StreamId>? CheckTruncation { get; init; }

    /// <summary>Changes the sizes that partitions keep to; smaller ones than options allow make rolls and recovery points
    /// frequent.</summary>
    public Func<PartitionLimits, PartitionLimits> Limits { get; init; } = static limits => limits;
}
