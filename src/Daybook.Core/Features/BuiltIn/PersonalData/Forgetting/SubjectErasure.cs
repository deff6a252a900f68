using System.Globalization;
using Daybook.Core.Partition;
using Daybook.Reactions;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Erases the key of a data subject, and records the notices once no process has it any more. Every step can be repeated.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="recorder">Records events in its partitions.</param>
/// <param name="router">The partitions that are owned here.</param>
internal sealed class SubjectErasure(CheckedBook book, IReactingBook recorder, PartitionRouter router)
{
    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(200);

    private (Guid Order, SubjectKey Forgotten)? _settled;

    private SubjectKeyRing Keys => book.Models.Now.Codec.Personal.RequiredKeys;

    /// <summary>Fails if the key could never be erased: it belongs to the book, or the key store does not.</summary>
    public ValueTask RequireStoreAsync(StreamId subject, CancellationToken cancellationToken)
    {
        SubjectKeyRing.RequireSubject(subject.Value);
        return Keys.CheckStoreAsync(cancellationToken);
    }

    /// <summary>Takes all steps for a caller.</summary>
    public async ValueTask<ForgottenSubject> RunAsync(StreamId subject, CancellationToken cancellationToken)
    {
        var forgotten = Drop(await Keys.EraseAsync(subject.Value, book.Time.GetUtcNow(), cancellationToken).ConfigureAwait(false));
        if (Keys.Store.IsShared) // until all others have done the same
            await book.Scheduler.DelayAsync(ForgottenSubjects.Bound, book.Time, cancellationToken).ConfigureAwait(false);
        try
        {
            return new(subject, forgotten.ForgottenAt!.Value, await RecordAllAsync(forgotten, cancellationToken).ConfigureAwait(false));
        }
        catch (DaybookException e)
        {
            throw new DaybookException(e.Code,
                $"The key of '{subject}' is erased, but not every partition has recorded that for its projections. Call it " +
                $"again. {e.Message}", e);
        }
    }

    /// <summary>Takes the steps that one partition needs, in case the caller has failed. One job calls it.</summary>
    public async ValueTask EnsureAsync(Guid order, StreamId subject, PartitionId partition, CancellationToken cancellationToken)
    {
        if (_settled?.Order != order)
            _settled = (order, await SettleAsync(subject, partition, cancellationToken).ConfigureAwait(false));
        if (partition == book.All.Last())
            await RecordAllAsync(_settled.Value.Forgotten, cancellationToken).ConfigureAwait(false);
        else
            await RecordAsync(partition, _settled.Value.Forgotten, cancellationToken).ConfigureAwait(false);
    }

    private static string NameOf(PartitionId partition, SubjectKey forgotten) =>
        string.Create(CultureInfo.InvariantCulture, $"{partition.Value}/{forgotten.ForgottenAt!.Value.UtcTicks}/{forgotten.Subject}");

    private static CommandId IdOf(string name) => CommandId.From("daybook.forgotten", name);

    /// <summary>A recorded notice shows that somebody has already waited for the other processes.</summary>
    private async ValueTask<SubjectKey> SettleAsync(StreamId subject, PartitionId partition, CancellationToken cancellationToken)
    {
        var stored = await Keys.Store.FindAsync([subject.Value], cancellationToken).ConfigureAwait(false);
        var forgotten = Drop(stored is [{ ForgottenAt: not null } erased] ? erased
            : await Keys.EraseAsync(subject.Value, book.Time.GetUtcNow(), cancellationToken).ConfigureAwait(false));
        var id = IdOf(NameOf(partition, forgotten));
        var began = book.Time.GetTimestamp();
        while (Keys.Store.IsShared && book.Time.GetElapsedTime(began) < ForgottenSubjects.Bound
            && await book.Partitions.OutcomeOfAsync(partition, id, cancellationToken).ConfigureAwait(false) is null)
            await book.Scheduler.DelayAsync(s_look, book.Scheduler.RunningClock(book.Time), cancellationToken).ConfigureAwait(false);
        return forgotten;
    }

    private SubjectKey Drop(SubjectKey forgotten)
    {
        Keys.Forget([forgotten]);
        router.Invalidate();
        return forgotten;
    }

    /// <summary>Ordered consumers get only the last partition's copy, so it must follow the subject's events in all partitions.</summary>
    private async Task<Position[]> RecordAllAsync(SubjectKey forgotten, CancellationToken cancellationToken)
    {
        PartitionId[] partitions = [.. book.All];
        var others = await Task.WhenAll(partitions[..^1].Select(partition => RecordAsync(partition, forgotten, cancellationToken)))
            .ConfigureAwait(false);
        return [.. others, await RecordAsync(partitions[^1], forgotten, cancellationToken).ConfigureAwait(false)];
    }

    private async Task<Position> RecordAsync(PartitionId partition, SubjectKey forgotten, CancellationToken cancellationToken)
    {
        var notice = new DataSubjectForgotten(forgotten.Subject, forgotten.ForgottenAt!.Value);
        var name = NameOf(partition, forgotten);
        try
        {
            return await RecordAsync(partition, notice, name, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            // The book was re-partitioned since the first call, and the partition with this number had another stream.
            return await RecordAsync(partition, notice, $"{recorder.OwnStreamIn(partition)}/{name}", cancellationToken)
                .ConfigureAwait(false);
        }
    }

    private async Task<Position> RecordAsync(
        PartitionId partition, DataSubjectForgotten notice, string name, CancellationToken cancellationToken)
    {
        var outcome = await recorder.RecordAsync(partition, notice, IdOf(name), cancellationToken).ConfigureAwait(false);
        return outcome is Outcome.Accepted accepted
            ? accepted.Position
            : throw new DaybookException(ErrorCode.Unavailable, $"Partition {partition} answers: {outcome}.");
    }
}
