using System.Runtime.CompilerServices;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Forgets data subjects of a book.</summary>
/// <param name="book">The book.</param>
/// <param name="streams">Reads its events.</param>
/// <param name="forgetting">Returns the feature that removes a subject's data.</param>
internal sealed class BookPersonalData(CheckedBook book, IEventStore streams, Func<IForgetting> forgetting) : IPersonalData
{
    private SubjectKeyRing Keys => book.Models.Now.Codec.Personal.RequiredKeys;

    public ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        ForgetAsync(subject, new RemovalOptions(), cancellationToken);

    public async ValueTask<ForgottenSubject> ForgetAsync(
        StreamId subject, RemovalOptions options, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        RequestCheck.Stream(subject);
        if (TenantScope.Of(subject).Tenant is { } tenant // the key store and the notices would keep its name
            && await new TenantRecords(await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false))
                .ReadAsync(tenant, cancellationToken).ConfigureAwait(false) is { Deletes: true })
            throw ClosedTenants.Deleted();
        var isKnown = await new SubjectCheck(book).RequireAsync(subject, cancellationToken).ConfigureAwait(false);
        return await forgetting().ForgetAsync(subject, isKnown, options.Force, cancellationToken).ConfigureAwait(false);
    }

    public async IAsyncEnumerable<PersonalEvent> EventsOfAsync(StreamId subject,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        RequestCheck.Stream(subject);
        await Keys.LoadAsync([subject.Value], cancellationToken).ConfigureAwait(false);
        await new SubjectCheck(book).RequireAsync(subject, cancellationToken).ConfigureAwait(false);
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
}

/// <summary>Erases a subject's key, and removes the copies of its data.</summary>
internal interface IForgetting
{
    /// <param name="subject">Its stored name.</param>
    /// <param name="isKnown">The result of its <see cref="SubjectCheck"/>.</param>
    /// <param name="force">See <see cref="RemovalOptions.Force"/>.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, bool isKnown, bool force, CancellationToken cancellationToken);
}
