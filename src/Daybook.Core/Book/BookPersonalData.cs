using System.Globalization;
using System.Runtime.CompilerServices;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Reactions;
using Daybook.Scheduling;
using Daybook.Subjects;

namespace Daybook;

/// <summary>Forgets data subjects of a book.</summary>
/// <param name="book">The book.</param>
/// <param name="models">Its event types.</param>
/// <param name="router">Its partitions.</param>
/// <param name="scheduler">Runs what waits.</param>
/// <param name="time">The clock.</param>
internal sealed class BookPersonalData(Book book, CurrentModel models, PartitionRouter router, Scheduler scheduler,
    TimeProvider time) : IPersonalData
{
    private SubjectKeyRing Keys => models.Now.Codec.Personal.Keys ?? throw new DaybookException(ErrorCode.InvalidArgument,
        "The book has no store for the keys of data subjects; choose one with UseSubjectKeys.");

    public async ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default)
    {
        RequestCheck.Stream(subject);
        var forgotten = await Keys.EraseAsync(subject.Value, time.GetUtcNow(), cancellationToken).ConfigureAwait(false);
        Keys.Forget([forgotten]);
        router.ForgetPersonalData();
        if (Keys.Store.IsShared)
            // until all others have done the same
            await scheduler.DelayAsync(ForgottenSubjects.Bound, time, cancellationToken).ConfigureAwait(false);
        try
        {
            var partitions = Enumerable.Range(0, router.Map.Count)
                .Select(i => RecordAsync(new PartitionId(i), forgotten, cancellationToken));
            return new ForgottenSubject(subject, forgotten.ForgottenAt!.Value, await Task.WhenAll(partitions).ConfigureAwait(false));
        }
        catch (DaybookException e)
        {
            throw new DaybookException(e.Code,
                $"The key of '{subject}' is erased, but not every partition has recorded that for its projections. Call it " +
                $"again. {e.Message}", e);
        }
    }

    public async IAsyncEnumerable<PersonalEvent> EventsOfAsync(StreamId subject,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        RequestCheck.Stream(subject);
        await Keys.LoadAsync([subject.Value], cancellationToken).ConfigureAwait(false);
        var state = Keys.Find(subject.Value)?.ForgottenAt is null ? PersonalDataState.Encrypted : PersonalDataState.Erased;
        var aggregates = new HashSet<StreamId> { subject };
        await foreach (var read in book.Streams.ReadAllAsync(cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            if (SealedBody.IsAbout(subject.Value, read.Recorded.Data.Span))
                yield return new PersonalEvent(read.Recorded, state);
            else if (models.Now.Codec.Personal.PlainSubjectsOf(read.Recorded).Contains(subject.Value))
                yield return new PersonalEvent(read.Recorded, PersonalDataState.Plain);
            else
                continue;
            aggregates.Add(read.Recorded.Stream);
        }
        await foreach (var claim in ClearClaims.OfAsync(CheckedStart.StoredOf(book), aggregates, cancellationToken).ConfigureAwait(false))
            yield return new PersonalEvent(claim, PersonalDataState.Plain);
    }

    private async Task<Position> RecordAsync(PartitionId partition, SubjectKey forgotten, CancellationToken cancellationToken)
    {
        var at = forgotten.ForgottenAt!.Value;
        var id = CommandId.From("daybook.forgotten",
            string.Create(CultureInfo.InvariantCulture, $"{partition.Value}/{at.UtcTicks}/{forgotten.Subject}"));
        var outcome = await ((IReactingBook)book).RecordAsync(partition, new DataSubjectForgotten(forgotten.Subject, at), id,
            cancellationToken).ConfigureAwait(false);
        return outcome is Outcome.Accepted accepted
            ? accepted.Position
            : throw new DaybookException(ErrorCode.Unavailable, $"Partition {partition} answers: {outcome}.");
    }
}
