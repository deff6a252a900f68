namespace Daybook;

/// <summary>The personal data of a book: what its events have about whom, and how somebody is forgotten.</summary>
public interface IPersonalData
{
    /// <summary>
    /// Erases the key of a data subject. From then on nobody can read the members of events that are marked with
    /// <see cref="PersonalDataAttribute"/> and are about the subject, in journals, tiers, backups and exports alike. States, projections
    /// and reactions get their replacements. Commands that would record new personal data about the subject are rejected as
    /// <c>forgotten</c>.
    /// </summary>
    /// <remarks>
    /// Read models keep what they have. So the book then records a <see cref="DataSubjectForgotten"/> in each partition, behind everything
    /// that a projection may have read before: a projection that has personal data removes them there, or is rebuilt. After an error or a
    /// cancellation call it again; it goes on where it was.
    /// </remarks>
    /// <param name="subject">The subject as events name it: <c>StreamId.For("customer", "17")</c>.
    /// It need not be the name of a stream.</param>
    /// <param name="cancellationToken">Stops waiting. The key may be erased then.</param>
    /// <returns>When it was forgotten, and where that is recorded.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no key store, or the subject has no key and
    /// its category cannot have data subjects. After a transient error, call it again.</exception>
    ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default);

    /// <summary>Reads all events of the book and returns those with personal data about a subject: what a request for information needs,
    /// and, once the subject is forgotten, the proof that none of them can be read.</summary>
    /// <param name="subject">The subject as events name it.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <inheritdoc cref="ForgetAsync" path="/exception"/>
    IAsyncEnumerable<PersonalEvent> EventsOfAsync(StreamId subject, CancellationToken cancellationToken = default);
}

/// <summary>Somebody was forgotten.</summary>
/// <param name="Subject">The subject.</param>
/// <param name="At">When its key was erased.</param>
/// <param name="Positions">Where each partition has recorded it. Wait for them, and a projection has dealt with it
/// (<c>IProjections.WaitForAsync</c>).</param>
public sealed record ForgottenSubject(StreamId Subject, DateTimeOffset At, IReadOnlyList<Position> Positions);

/// <summary>An event with personal data.</summary>
/// <param name="Recorded">The event as it is stored.</param>
/// <param name="State">Who can read the data.</param>
public sealed record PersonalEvent(RecordedEvent Recorded, PersonalDataState State);

/// <summary>Who can read the personal data of an event.</summary>
public enum PersonalDataState
{
    /// <summary>They are encrypted, and the book has the key.</summary>
    Encrypted = 1,

    /// <summary>They are encrypted, and their key was erased: nobody can.</summary>
    Erased = 2,

    /// <summary>Everybody: the event was recorded before its members were marked with <see cref="PersonalDataAttribute"/>, or its stream
    /// is named by a <see cref="UniqueAttribute"/> value. Forgetting the subject does not change that.</summary>
    Plain = 3,
}
