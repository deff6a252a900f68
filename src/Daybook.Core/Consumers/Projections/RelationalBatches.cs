namespace Daybook.Projections;

/// <summary>Helpers for read model stores that apply batches of events to a projection's own SQL tables.</summary>
public static class RelationalBatches
{
    /// <summary>Returns the batch without the events before the given log offset, which the projection has already applied.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="checkpoint">The offset of the first record not yet applied.</param>
    public static ProjectionBatch From(this ProjectionBatch batch, JournalOffset checkpoint)
    {
        ArgumentNullException.ThrowIfNull(batch?.Events, nameof(batch));
        return batch.First >= checkpoint
            ? batch
            : batch with { First = checkpoint, Events = [.. batch.Events.Where(e => e.Recorded.Position.Offset >= checkpoint)] };
    }

    /// <summary>
    /// Finds the event that made a batch fail, by applying the events one at a time. The caller must roll the transaction back.
    /// </summary>
    /// <param name="batch">The batch that failed.</param>
    /// <param name="projection">The projection.</param>
    /// <param name="apply">Applies a batch of one event.</param>
    /// <param name="isOfTheCode">Returns whether an error comes from the projection, rather than from a transient database failure.</param>
    /// <returns>The first event that fails; null when none does.</returns>
    public static async ValueTask<PoisonEventException?> FindPoisonAsync(
        this ProjectionBatch batch, ProjectionId projection, Func<ProjectionBatch, ValueTask> apply, Func<Exception, bool> isOfTheCode)
    {
        ArgumentNullException.ThrowIfNull(batch?.Events, nameof(batch));
        ArgumentNullException.ThrowIfNull(apply);
        ArgumentNullException.ThrowIfNull(isOfTheCode);
        foreach (var projected in batch.Events)
        {
            var offset = projected.Recorded.Position.Offset;
            try
            {
                var one = batch with { First = offset, Next = offset.Plus(1), Events = [projected] };
                await apply(one.Parts().Single()).ConfigureAwait(false);
            }
            catch (Exception error) when (isOfTheCode(error))
            {
                return new PoisonEventException(projection.Name, projected.Recorded, error);
            }
        }
        return null;
    }
}
