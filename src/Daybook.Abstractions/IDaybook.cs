using System.ComponentModel;

namespace Daybook;

/// <summary>
/// The main interface to a book (Daybook's event store): sends commands, looks up their outcomes and reads aggregates. It is thread-safe.
/// </summary>
public interface IDaybook
{
    /// <summary>The book's event store, for appending and reading events directly, without handlers.</summary>
    IEventStore Streams { get; }

    /// <summary>Sends a command to its handler and durably stores the resulting events, exactly once for its id.</summary>
    /// <param name="command">
    /// A command that has a registered handler. Its runtime type is used, even in a variable of another type such as <see cref="object"/>.
    /// </param>
    /// <param name="id">The command's idempotency key. Use the same id for every retry.</param>
    /// <param name="options">Correlation, tenant, expected version; may be null.</param>
    /// <param name="cancellationToken">Honoured until the command is handed to its partition. After that, it only ends a wait for
    /// projections (<see cref="CommandOptions.WaitFor"/>), and the outcome is still returned.</param>
    /// <returns>The outcome, with what the handler returned (<see cref="Outcome.Accepted.Result"/>). <see cref="Outcome.InDoubt"/> when the
    /// owner was lost before it could answer.</returns>
    /// <exception cref="DaybookException">The command was not carried out and left nothing behind: unknown type, invalid argument, too
    /// large, handler failed, overloaded, no owner, book closed, store stopped; or, where its partition remembers the id, another command
    /// has it (<see cref="ErrorCode.CommandIdReused"/>).</exception>
    /// <example>
    /// <code>
    /// var outcome = await book.SendAsync(new Transfer("alice", "bob", 30), CommandId.From("transfers", requestId));
    /// if (outcome is Outcome.Rejected rejected)
    ///     Console.WriteLine(rejected.Reason);
    /// </code>
    /// </example>
    ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull;

    /// <summary>
    /// Sends a command by its type name. Use it when the type is not available to the caller, as in a gateway or for a plugin's command.
    /// Otherwise it behaves like the typed overload.
    /// </summary>
    /// <param name="name">The name of the command's type; with its namespace if several have the same.</param>
    /// <param name="body">The command as JSON, or as the book's serializer writes it.</param>
    /// <param name="id">The command's idempotency key.</param>
    /// <param name="options">Correlation, tenant, expected version; may be null.</param>
    /// <param name="cancellationToken">Honoured until the command is handed to its partition.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: no command has this name, or several have.
    /// <see cref="ErrorCode.InvalidArgument"/>: the body is no such command. Others as for every command.</exception>
    ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);

    /// <summary>Gets the recorded outcome of a command.</summary>
    /// <param name="id">The command's id.</param>
    /// <param name="aggregate">The stream of the aggregate that the command names first, such as <c>StreamId.For("account", "alice")</c>.
    /// Null looks for the id in all partitions, which takes longer.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The outcome; null when no command of that id took place within the command retention.</returns>
    /// <exception cref="DaybookException">A partition that was asked has no owner at the moment (<see cref="ErrorCode.NotOwner"/>,
    /// transient); or, without an aggregate, several commands have that id (<see cref="ErrorCode.CommandIdReused"/>).</exception>
    ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null, CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);

    /// <summary>Returns the log positions of an accepted command's events, one for each partition that it wrote to.</summary>
    /// <param name="accepted">The outcome, of any age, even from a retry or from before a restart.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.NotOwner"/>: one of its partitions has no owner at the moment (transient).
    /// <see cref="ErrorCode.InvalidArgument"/>: the position does not belong to this book. <see cref="ErrorCode.Truncated"/>: the record is
    /// gone. <see cref="ErrorCode.Overloaded"/>: too many requests are in flight.
    /// </exception>
    /// <remarks>
    /// To see all of the command's changes in a read model, wait for these positions with <see cref="Projections.IProjections"/>. A
    /// single-partition command has only <see cref="Outcome.Accepted.Position"/>, which needs no lookup. A transaction's other partitions
    /// make their events visible shortly after it is accepted. This call waits for them, so a position may be a few records later.
    /// </remarks>
    ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default);

    /// <summary>Reads an aggregate's state. By default, the state includes every command that was accepted before this call.</summary>
    /// <remarks>The read is linearizable, and includes only durably stored events.</remarks>
    /// <param name="key">The aggregate's key, as it appears in commands.</param>
    /// <param name="at">The version to read, or null for the current one.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException">The version does not exist yet, or the events cannot be folded.</exception>
    /// <example>
    /// <code>
    /// var account = await book.ReadAsync&lt;Account&gt;("alice");
    /// Console.WriteLine(account.State?.Balance);
    /// </code>
    /// </example>
    ValueTask<Aggregate<TState>> ReadAsync<TState>(object key, StreamVersion? at = null, CancellationToken cancellationToken = default)
        where TState : class;

    /// <summary>Reads a consistent snapshot of several aggregates, in which no transaction is partly visible. It writes nothing.</summary>
    /// <param name="aggregates">The state type and key of each. <c>ReadTogetherExtensions</c> has typed overloads.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>One result for each item, in the same order. An aggregate that does not exist has version 0 and no state.</returns>
    /// <exception cref="DaybookException">There are more than <c>MaxStreamsPerTransaction</c>, or one cannot be read.</exception>
    ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);

    /// <summary>
    /// Passes a query object to its registered <c>Read</c> method, and returns the result. The method sees a consistent snapshot of the
    /// aggregates that it reads. Nothing is written.
    /// </summary>
    /// <param name="query">The first argument of a registered static <c>Read</c> method that has an <see cref="IAggregates{TState}"/>
    /// parameter.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>What the method returns.</returns>
    /// <exception cref="DaybookException">The query is unknown or fails, or an aggregate that it requires does not exist.</exception>
    ValueTask<TResult> QueryAsync<TResult>(object query, CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);

    /// <summary>Reads the states that several aggregates had at a given time.</summary>
    /// <remarks>
    /// Each state includes its events up to, but not including, the first whose <see cref="EventMetadata.Time"/> is later. A transaction is
    /// included in all of the states or in none. A time in the future gives the current states.
    /// </remarks>
    /// <param name="aggregates">The state type and key of each. <c>AsOfExtensions</c> has typed overloads, also for one aggregate.</param>
    /// <param name="time">The time. Events at exactly that time are included.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>One result for each item, in the same order. An aggregate that did not exist yet has version 0 and no state.</returns>
    /// <exception cref="DaybookException">There are more than <c>MaxStreamsPerTransaction</c>, or one cannot be read.
    /// <see cref="ErrorCode.Truncated"/>: a state needs events that were deleted.</exception>
    ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsOfAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, DateTimeOffset time, CancellationToken cancellationToken = default) =>
        throw NotForwarded.By(this);

    /// <summary>
    /// Permanently deletes the records of a partition before an offset. Reading their events then fails with
    /// <see cref="ErrorCode.Truncated"/>; states and later events stay. It first snapshots every aggregate that would lose records and has
    /// no later snapshot, and waits until every projection has applied what was recorded when the call began. The program must have the
    /// state type of every recorded category that has streams; other streams just lose their first events.
    /// </summary>
    /// <remarks>
    /// Nothing can be rebuilt from the deleted events. A projection that is new, has a new version or is kept in memory parks at the
    /// missing records, and after an incompatible change of a state type its aggregates cannot be read or take commands. A crash deletes
    /// either all of the records or none, and changes no state.
    /// </remarks>
    /// <param name="partition">The partition.</param>
    /// <param name="before">The first offset to keep, such as that of a <see cref="Position"/>.</param>
    /// <param name="cancellationToken">Cancels the call until the first record is deleted, and has no effect after that.</param>
    /// <returns>The first offset that is kept. It may be less than <paramref name="before"/>: only whole ledgers are deleted, and never
    /// records after the newest checkpoint, in the command window, or of a transaction in flight.</returns>
    /// <exception cref="DaybookException">Nothing was deleted. <see cref="ErrorCode.InvalidArgument"/>: no such partition or offset, or an
    /// aggregate without a state type. <see cref="ErrorCode.PoisonEvent"/>: a projection is parked. <see cref="ErrorCode.NotOwner"/>: the
    /// partition has no owner (transient). Others: a state cannot be folded or written, and the message names its stream. After
    /// <see cref="ErrorCode.StoreFailed"/> and <see cref="InDoubtException"/> the records may be gone; call it again.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)] // applications call book.Admin.TruncateAsync
    ValueTask<JournalOffset> TruncateAsync(PartitionId partition, JournalOffset before, CancellationToken cancellationToken = default);
}
