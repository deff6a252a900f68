using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Asks how far a journal may be cut: not past what was asked, nor past the newest recovery point, the oldest command that a retry may ask
/// for, or a transaction whose end is not known. Answered once everything recorded up to then is durable.
/// </summary>
internal sealed class TruncationRequest(IReadOnlyList<JournalLedger> ledgers, JournalOffset before) : Request<TruncationPlan>
{
    public IReadOnlyList<JournalLedger> Ledgers { get; } = ledgers;

    public JournalOffset Before { get; } = before;
}

/// <summary>What a truncation will do.</summary>
/// <param name="Start">The first offset that is kept: that of a ledger.</param>
/// <param name="Recorded">The offset after the last record when it was planned; what comes later points to nothing before
/// <paramref name="Start"/>.</param>
/// <param name="Places">Where the streams are that may have events before <paramref name="Start"/>
/// (<see cref="Log.StreamTable.Places"/>).</param>
internal sealed record TruncationPlan(JournalOffset Start, JournalOffset Recorded, int Places);

/// <summary>Asks for some of the streams that there are. Answered once everything that the answer shows is durable.</summary>
/// <param name="from">The first place to look at (<see cref="Log.StreamTable.Slice"/>).</param>
internal sealed class KeptStreamsRequest(int from) : Request<KeptStreams>
{
    /// <summary>The most places in one answer, so that no turn takes long and no list lies on the large object heap.</summary>
    public const int Most = 1024;

    public int From { get; } = from;
}

/// <summary>Some streams.</summary>
/// <param name="Streams">The streams.</param>
/// <param name="Places">How many places there are in all.</param>
internal sealed record KeptStreams(IReadOnlyList<KeptStream> Streams, int Places);

/// <summary>A stream with events.</summary>
/// <param name="Stream">The stream.</param>
/// <param name="Version">How many events it has.</param>
/// <param name="Last">The record of the last.</param>
/// <param name="Snapshot">Its newest snapshot.</param>
internal readonly record struct KeptStream(StreamId Stream, long Version, Location Last, Location Snapshot);
