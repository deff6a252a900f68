using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Upgrade;

namespace Daybook;

/// <summary>
/// Administrative operations on an event store (a book), such as completing an upgrade or removing unused subscriptions. Get it from
/// <c>book.Admin</c>, in any process that opens the book's store.
/// </summary>
/// <remarks>The namespace <c>Daybook.Tiering</c> adds <c>BackUpAsync</c>, <c>PromoteAsync</c> and <c>RepartitionAsync</c>.</remarks>
public sealed class BookAdmin
{
    internal BookAdmin(IDaybook book) => Book = book;

    /// <summary>The book, for the extension members of <see cref="BookAdmin"/>.</summary>
    internal IDaybook Book { get; }

    /// <summary>
    /// Gets the progress of an upgrade to this Daybook release, including the oldest release that can still open the book and the processes
    /// that still run an older one.
    /// </summary>
    /// <param name="cancellationToken">Stops waiting for the store.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: this process is a client of silos, or the book is
    /// limited to a tenant.</exception>
    public async ValueTask<UpgradeStatus> GetUpgradeStatusAsync(CancellationToken cancellationToken = default)
    {
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        return await UpgradeSteps.ReadStatusAsync(hosted.Storage, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Makes the upgrade to this Daybook release permanent, so that older releases can no longer open the book. Throws
    /// <c>DaybookException</c> if a process still runs an older release.
    /// </summary>
    /// <remarks>
    /// It raises the book's compatibility level, which cannot be undone. Commands continue meanwhile, and remaining upgrade steps run in
    /// the background. Does nothing if the book is already finalized.
    /// </remarks>
    /// <param name="cancellationToken">Stops waiting. The book may be finalized anyway.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an older process is running, this process is a client of
    /// silos, or the book is limited to a tenant.</exception>
    public async ValueTask FinalizeUpgradeAsync(CancellationToken cancellationToken = default)
    {
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        await new LevelRaise(hosted.Storage, hosted.Scheduler, hosted.Time).RunAsync(cancellationToken).ConfigureAwait(false);
        await hosted.Level.RefreshAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Checks whether the book's side effects (reactions, publishing to brokers, and timers) are disabled.</summary>
    /// <remarks>They start disabled in a separated copy of a book, such as a copy for staging.</remarks>
    /// <inheritdoc cref="GetUpgradeStatusAsync"/>
    public async ValueTask<bool> AreSideEffectsOffAsync(CancellationToken cancellationToken = default)
    {
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        return await hosted.Storage.AreSideEffectsOffAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Permanently enables reactions, timers and publishing to message brokers, in all processes. Use it on a copy of a book that starts
    /// with them disabled, such as a staging copy.
    /// </summary>
    /// <remarks>
    /// They catch up on all events since they last ran, and overdue timers fire. Does nothing if they are already enabled.
    /// </remarks>
    /// <inheritdoc cref="GetUpgradeStatusAsync"/>
    public async ValueTask TurnOnSideEffectsAsync(CancellationToken cancellationToken = default)
    {
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        await hosted.TurnOnSideEffectsAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="IDaybook.TruncateAsync"/>
    public ValueTask<JournalOffset> TruncateAsync(
        PartitionId partition, JournalOffset before, CancellationToken cancellationToken = default) =>
        Book.TruncateAsync(partition, before, cancellationToken);

    /// <summary>
    /// Deletes the saved position of a reaction or message broker publisher that you have removed from the application, so that old events
    /// are no longer kept for it.
    /// </summary>
    /// <remarks>
    /// Until then, truncation and retention keep the events that it has not handled. If the name is registered again later, it starts as a
    /// new reaction, but not before a checkpoint that the read models still have.
    /// </remarks>
    /// <param name="name">The name of the reaction, with or without the prefix <c>reaction:</c>.</param>
    /// <param name="cancellationToken">Cancels the call. It is safe to call again.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: this process runs the reaction, or is a client of
    /// silos. <see cref="ErrorCode.UnknownType"/>: the book has no progress of that name.</exception>
    public async ValueTask RetireReactionAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var hosted = await HostedStorage.OfAsync(Book, cancellationToken).ConfigureAwait(false);
        await hosted.Consumers.RetireReactionAsync(name, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Deletes a named subscription that is no longer used, with its saved position and the failed events that it set aside.
    /// </summary>
    /// <remarks>
    /// If the name is used again later, it starts as a new subscription. After a subscriber has crashed, the call takes ten seconds.
    /// </remarks>
    /// <param name="name">The name, as <c>daybook subscriptions list</c> shows it; in a tenant's scope, as its subscribers pass
    /// it.</param>
    /// <param name="cancellationToken">Cancels the call. It is safe to call again.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a subscriber is running, or this process is a client
    /// of silos. <see cref="ErrorCode.UnknownType"/>: the book has no such subscription.</exception>
    public async ValueTask RetireSubscriptionAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        var host = (Book as TenantBook)?.Host ?? ITenantHost.Behind(Book);
        var scope = (Book as TenantBook)?.Scope ?? host?.Ambient.Scope ?? default;
        using var outside = host?.Ambient.Enter(scope: default);
        var hosted = await HostedStorage.OfAsync(host as IDaybook ?? Book, cancellationToken).ConfigureAwait(false);
        await hosted.Consumers.RetireSubscriptionAsync(scope.StoredSubscription(name), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Enforces <see cref="UniqueAttribute"/> on the values of existing aggregates, and reports duplicates and invalid values.
    /// </summary>
    /// <remarks>
    /// It reads every aggregate that has such a property, and protects the values that are not protected yet. The book stays in use, and it
    /// is safe to call again. A book does this automatically when a unique property has changed, and logs the conflicts. Call it to get the
    /// full list.
    /// </remarks>
    /// <param name="cancellationToken">Cancels the backfill. Values that are already protected stay protected.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos. After a transient
    /// error, call it again.</exception>
    public async ValueTask<UniqueBackfill> BackfillUniqueValuesAsync(CancellationToken cancellationToken = default) =>
        await ClaimBackfill.RunAllAsync(Opened("Unique values cannot be backfilled from a client."), cancellationToken)
            .ConfigureAwait(false);

    /// <summary>
    /// Lists the people (data subjects) whose personal data cannot be decrypted because their key is missing or wrong in the key store.
    /// </summary>
    /// <remarks>
    /// It reads all events of the book, and leaves out forgotten subjects. It writes nothing. If their keys are lost for good, pass each to
    /// <see cref="IPersonalData.ForgetAsync(StreamId, CancellationToken)"/>.
    /// </remarks>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>The subjects, ordered by name.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos, or the book has no
    /// key store. After a transient error, call it again.</exception>
    public async ValueTask<IReadOnlyList<StreamId>> FindMissingSubjectKeysAsync(CancellationToken cancellationToken = default) =>
        await KeyAudit.FindLostAsync(Opened("A client cannot check the keys."), cancellationToken).ConfigureAwait(false);

    /// <summary>
    /// Finds the events whose personal data is unencrypted because they were stored before the property was marked as personal data.
    /// </summary>
    /// <remarks>It reads all events of the book, and writes nothing. To remove the data, pass the fields of each to a redaction.</remarks>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos. After a transient
    /// error, call it again.</exception>
    public async ValueTask<IReadOnlyList<UnprotectedEvent>> FindUnprotectedEventsAsync(CancellationToken cancellationToken = default) =>
        await StoredMarksCheck.FindAsync(Opened("A client cannot check the stored events."), cancellationToken)
            .ToListAsync(cancellationToken).ConfigureAwait(false);

    private CheckedBook Opened(string whyNotOnClient)
    {
        TenantBook.RequireWhole(Book);
        return IBookHost.Of(Book)?.Local?.Checked ?? throw new DaybookException(
            ErrorCode.InvalidArgument, $"{whyNotOnClient} Make the call in a process that opens the book, such as a silo.");
    }
}

/// <summary>Provides <c>book.Admin</c>, the entry point for administrative operations.</summary>
public static class BookAdminExtensions
{
    /// <param name="book">The book.</param>
    extension(IDaybook book)
    {
        /// <summary>The administration of the book.</summary>
        public BookAdmin Admin => new(book ?? throw new ArgumentNullException(nameof(book)));
    }
}
