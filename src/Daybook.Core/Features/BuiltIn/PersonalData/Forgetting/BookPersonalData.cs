using System.Globalization;
using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Reactions;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Forgets data subjects of a book.</summary>
/// <param name="book">The book.</param>
/// <param name="streams">Reads its events.</param>
/// <param name="recorder">Records events in its partitions.</param>
/// <param name="router">The partitions that are owned here.</param>
internal sealed class BookPersonalData(CheckedBook book, IEventStore streams, IReactingBook recorder, PartitionRouter router)
    : IPersonalData
{
    private SubjectKeyRing Keys => book.Models.Now.Codec.Personal.RequiredKeys;

    public async ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default)
    {
        RequestCheck.Stream(subject);
        if (TenantScope.Of(subject).Tenant is { } tenant // the key store and the notices would keep its name
            && await new TenantRecords(await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false))
                .ReadAsync(tenant, cancellationToken).ConfigureAwait(false) is { Deletes: true })
            throw ClosedTenants.Deleted();
        await new SubjectCheck(book).RequireAsync(subject, isErasure: true, cancellationToken).ConfigureAwait(false);
        var forgotten = await Keys.EraseAsync(subject.Value, book.Time.GetUtcNow(), cancellationToken).ConfigureAwait(false);
        Keys.Forget([forgotten]);
        router.Invalidate();
        if (Keys.Store.IsShared)
            // until all others have done the same
            await book.Scheduler.DelayAsync(ForgottenSubjects.Bound, book.Time, cancellationToken).ConfigureAwait(false);
        try
        {
            // Ordered consumers get only the last partition's copy, so it must follow the subject's events in all partitions.
            PartitionId[] partitions = [.. book.All];
            var others = await Task.WhenAll(partitions[..^1].Select(partition => RecordAsync(partition, forgotten, cancellationToken)))
                .ConfigureAwait(false);
            var last = await RecordAsync(partitions[^1], forgotten, cancellationToken).ConfigureAwait(false);
            return new ForgottenSubject(subject, forgotten.ForgottenAt!.Value, [.. others, last]);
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
        await new SubjectCheck(book).RequireAsync(subject, isErasure: false, cancellationToken).ConfigureAwait(false);
        var state = Keys.Find(subject.Value)?.ForgottenAt is null ? PersonalDataState.Encrypted : PersonalDataState.Erased;
        var aggregates = new HashSet<StreamId> { subject };
        await foreach (var read in streams.ReadAllAsync(cancellationToken: cancellationToken).ConfigureAwait(false))
        {
            var personal = book.Models.Now.Codec.Personal;
            var isPlain = PlainValues.In(personal, read.Recorded).Length > 0;
            if (SealedBody.IsAbout(subject.Value, read.Recorded.Data.Span))
                yield return new PersonalEvent(read.Recorded, isPlain ? PersonalDataState.Plain : state);
            else if (isPlain && !SealedBody.Is(read.Recorded.Data.Span)
                && personal.PlainSubjectsOf(read.Recorded).Contains(subject.Value))
                yield return new PersonalEvent(read.Recorded, PersonalDataState.Plain);
            else
                continue;
            aggregates.Add(read.Recorded.Stream);
        }
        await foreach (var claim in ClearClaims.OfAsync(book, aggregates, cancellationToken).ConfigureAwait(false))
            yield return new PersonalEvent(claim, PersonalDataState.Plain);
    }

    private async Task<Position> RecordAsync(PartitionId partition, SubjectKey forgotten, CancellationToken cancellationToken)
    {
        var notice = new DataSubjectForgotten(forgotten.Subject, forgotten.ForgottenAt!.Value);
        var name = string.Create(CultureInfo.InvariantCulture, $"{partition.Value}/{notice.At.UtcTicks}/{notice.Subject}");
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
        var outcome = await recorder.RecordAsync(partition, notice, CommandId.From("daybook.forgotten", name), cancellationToken)
            .ConfigureAwait(false);
        return outcome is Outcome.Accepted accepted
            ? accepted.Position
            : throw new DaybookException(ErrorCode.Unavailable, $"Partition {partition} answers: {outcome}.");
    }
}
