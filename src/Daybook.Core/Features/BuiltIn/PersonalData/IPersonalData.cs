namespace Daybook;

/// <summary>Finds and erases a person's data in a book's events, for example for a GDPR request.</summary>
/// <example>
/// <code>
/// await book.PersonalData.ForgetAsync(StreamId.For("customer", "17"));
/// </code>
/// </example>
public interface IPersonalData
{
    /// <summary>Makes a person's (data subject's) personal data unreadable by erasing their encryption key.</summary>
    /// <remarks>
    /// The subject's <see cref="PersonalDataAttribute"/> values become unreadable in journals, tiers, backups and exports, and states,
    /// read models and reactions get the replacement values. Values that were stored before their mark are redacted. Commands that would
    /// record new personal data about the subject are rejected as <c>forgotten</c>. The book records a <see cref="DataSubjectForgotten"/>
    /// in each partition. Once it has started, the erasure continues even after a crash. After an error or cancellation, call this method
    /// again to wait for it.
    /// </remarks>
    /// <param name="subject">The subject as events name it: <c>StreamId.For("customer", "17")</c>.
    /// It need not be the name of a stream.</param>
    /// <param name="cancellationToken">Stops waiting. The key may still be erased.</param>
    /// <returns>The time of the erasure, the positions at which it is recorded, and the copies that Daybook cannot reach.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no key store or no data about the subject,
    /// or some of its data cannot be removed. Nothing has changed then. After a transient error, call it again.</exception>
    ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="ForgetAsync(StreamId, CancellationToken)" path="/*[not(self::param)]"/>
    /// <param name="subject">The subject as events name it.</param>
    /// <param name="options">Whether to proceed past data that cannot be removed, and for a subject about whom the book has none.</param>
    /// <param name="cancellationToken">Stops waiting. The key may still be erased.</param>
    ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, RemovalOptions options, CancellationToken cancellationToken = default) =>
        ForgetAsync(subject, cancellationToken);

    /// <summary>
    /// Scans the whole book for events that contain one person's personal data. Use it to answer a GDPR access request, or to verify that
    /// erased data is unreadable.
    /// </summary>
    /// <param name="subject">The subject as events name it.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no key store, or the subject has no key and
    /// its category cannot have data subjects.</exception>
    IAsyncEnumerable<PersonalEvent> EventsOfAsync(StreamId subject, CancellationToken cancellationToken = default);
}

/// <summary>Reports whose personal data <c>ForgetAsync</c> erased, and when.</summary>
/// <param name="Subject">The id of the person whose data was erased, such as <c>customer/17</c>.</param>
/// <param name="At">When the person's data was made unreadable by erasing their encryption key.</param>
/// <param name="Positions">
/// The positions of the events that record the erasure of the person's data, one per partition. Pass them to
/// <c>IProjections.WaitForAsync</c> to wait until a projection has applied those events.
/// </param>
public sealed record ForgottenSubject(StreamId Subject, DateTimeOffset At, IReadOnlyList<Position> Positions)
{
    /// <summary>Sentences that name the copies that Daybook cannot reach, and what <see cref="RemovalOptions.Force"/> has passed over.
    /// </summary>
    public IReadOnlyList<string> Unreachable { get; init; } = [];

    /// <summary>The subject and the time, followed by a line for each sentence of <see cref="Unreachable"/>.</summary>
    public override string ToString() => string.Join('\n', Unreachable.Prepend($"Forgot '{Subject}' at {At.UtcDateTime:u}."));
}

/// <summary>A stored event that contains a person's data, and whether that data is encrypted, erased or in plain text.</summary>
/// <param name="Recorded">The stored event that contains the personal data.</param>
/// <param name="State">Whether the data is encrypted, erased or in plain text.</param>
public sealed record PersonalEvent(RecordedEvent Recorded, PersonalDataState State);

/// <summary>Specifies how the personal data in a stored event is protected.</summary>
public enum PersonalDataState
{
    /// <summary>The personal data is encrypted, and can still be read because its key has not been erased.</summary>
    Encrypted = 1,

    /// <summary>The data is unreadable because its key was erased.</summary>
    Erased = 2,

    /// <summary>The personal data is stored unencrypted, so erasing the key does not erase it.</summary>
    /// <remarks>
    /// Either the event was stored before <see cref="PersonalDataAttribute"/> was applied, or its stream name contains a
    /// <see cref="UniqueAttribute"/> value.
    /// </remarks>
    Plain = 3,
}
