using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Reactions;

/// <summary>What the dead letters of a process need of its book.</summary>
/// <param name="Storage">Has the coordinator.</param>
/// <param name="Router">Knows which partitions are owned here, and when the book closes.</param>
/// <param name="Options">The limit, and how long replayed letters are kept.</param>
/// <param name="Decoder">Knows the personal data of events.</param>
/// <param name="Jobs">Runs the background work.</param>
/// <param name="Time">The clock.</param>
/// <param name="Logger">The log of projections and reactions.</param>
internal sealed record LetterContext(
    Opening<StoredBook> Storage, PartitionRouter Router, ProjectionOptions Options, IEventDecoder Decoder,
    JobSupervisor Jobs, TimeProvider Time, ILogger Logger)
{
    public async ValueTask<LetterStore> OpenStoreAsync(CancellationToken cancellationToken) =>
        new((await Storage.OpenedAsync(cancellationToken).ConfigureAwait(false)).Coordinator);

    /// <summary>Describes an attempt that has just failed.</summary>
    public LetterFailure FailureOf(RecordedEvent recorded, int attempts, Exception error) =>
        new(attempts, Time.GetUtcNow(), Decoder.Redact(recorded, ExceptionText.Describe(error)));
}
