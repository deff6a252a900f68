using System.Text;
using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>
/// The result of sending a command: <see cref="Accepted"/>, <see cref="Rejected"/>, <see cref="Conflict"/> or <see cref="InDoubt"/>. The
/// first three are recorded, so a retry with the same id within the command retention period returns the same outcome.
/// </summary>
/// <remarks>In JSON, the property <c>outcome</c> identifies the case.</remarks>
/// <example>
/// <code>
/// string message = await book.SendAsync(command, id) switch
/// {
///     Outcome.Accepted => "Done.",
///     Outcome.Rejected rejected => rejected.Reason,
///     Outcome.Conflict => "Reload, and retry with a new id.",
///     _ => "Unknown. Retry with the same id.",
/// };
/// </code>
/// </example>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "outcome")]
[JsonDerivedType(typeof(Accepted), "accepted")]
[JsonDerivedType(typeof(Rejected), "rejected")]
[JsonDerivedType(typeof(Conflict), "conflict")]
[JsonDerivedType(typeof(InDoubt), "in-doubt")]
public abstract record Outcome
{
    private Outcome(CommandId commandId) => CommandId = commandId;

    /// <summary>The id of the command.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public CommandId CommandId { get; }

    /// <summary>The command took effect; its events are durable.</summary>
    public sealed record Accepted : Outcome
    {
        /// <summary>Creates an accepted outcome.</summary>
        /// <param name="commandId">The id of the command.</param>
        /// <param name="position">The position of the record that committed it; in a transaction, the coordinator's decision.</param>
        /// <param name="version">The new version of the command's first aggregate.</param>
        public Accepted(CommandId commandId, Position position, StreamVersion version)
            : base(commandId) => (Position, Version) = (position, version);

        /// <summary>The position in the event log at which the command was committed.</summary>
        /// <remarks>
        /// A transaction across partitions has additional positions, so to read your own write, wait for the whole outcome or use
        /// <see cref="CommandOptions.WaitFor"/>.
        /// </remarks>
        [JsonConverter(typeof(IdentifierConverter))]
        public Position Position { get; }

        /// <summary>
        /// The aggregate's version after the command. If the command uses several aggregates, this is the version of the first one.
        /// </summary>
        [JsonConverter(typeof(IdentifierConverter))]
        public StreamVersion Version { get; }

        /// <summary>
        /// The value that the handler returned in a <see cref="Decision{TResult}"/>, or null. A retry gets the same value. Read it with a
        /// pattern: <c>outcome is Outcome.Accepted { Result: Ticket ticket }</c>.
        /// </summary>
        /// <remarks>
        /// If the value can no longer be deserialized because its type was changed, renamed or removed, this is the stored
        /// <see cref="EventData"/>.
        /// </remarks>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public object? Result { get; init; }

        /// <summary>
        /// The names of the projections that Daybook stopped waiting for before it replied. Their read models may not show this command's
        /// changes yet. Null if there are none.
        /// </summary>
        /// <remarks>
        /// Such a projection is lagging, or parked (stopped at a failed event). This property is not recorded, and equality ignores it.
        /// </remarks>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public IReadOnlyList<string>? Behind { get; init; }

        /// <summary>For a repeated HTTP request, the <see cref="RequestReceipt.Address"/> of its first attempt; empty if that is not
        /// known. Null if the address follows from the command that was sent.</summary>
        internal string? Address { get; init; }

        /// <inheritdoc/>
        public bool Equals(Accepted? other) => other is not null && CommandId == other.CommandId && Position == other.Position
            && Version == other.Version && Equals(Result, other.Result);

        /// <inheritdoc/>
        public override int GetHashCode() => HashCode.Combine(CommandId, Position, Version, Result);

        /// <inheritdoc/>
        protected override bool PrintMembers(StringBuilder builder)
        {
            base.PrintMembers(builder);
            builder.Append(", Position = ").Append(Position).Append(", Version = ").Append(Version).Append(", Result = ").Append(Result);
            if (Behind is not null)
                builder.Append(", Behind = ").AppendJoin(' ', Behind);
            return true;
        }
    }

    /// <summary>The command was rejected, and no events were recorded.</summary>
    public sealed record Rejected : Outcome
    {
        /// <summary>Creates a rejected outcome.</summary>
        public Rejected(CommandId commandId, string reason, string? detail)
            : base(commandId) => (Reason, Detail) = (reason, detail);

        /// <summary>The code that says why the command was rejected, such as <c>insufficient-funds</c>.</summary>
        public string Reason { get; }

        /// <summary>A human-readable explanation of the rejection; null if none was given.</summary>
        public string? Detail { get; }
    }

    /// <summary>
    /// The command recorded no events because of an optimistic concurrency conflict: the stream was not at the expected version.
    /// </summary>
    public sealed record Conflict : Outcome
    {
        /// <summary>Creates an outcome for a version conflict.</summary>
        public Conflict(CommandId commandId, StreamId stream, StreamVersion actual)
            : base(commandId) => (Stream, Actual) = (stream, actual);

        /// <summary>The stream whose version did not match.</summary>
        [JsonConverter(typeof(IdentifierConverter))]
        public StreamId Stream { get; }

        /// <summary>The stream's actual version. Read the current state, and retry with a new command id.</summary>
        [JsonConverter(typeof(IdentifierConverter))]
        public StreamVersion Actual { get; }
    }

    /// <summary>
    /// The command may or may not have taken effect, for example because the process handling it failed before replying. To find out, call
    /// <c>IDaybook.OutcomeOfAsync</c>, or resend the command with the same id; both are safe.
    /// </summary>
    /// <remarks>It is also returned if the stored outcome of an earlier attempt cannot be read.</remarks>
    public sealed record InDoubt : Outcome
    {
        /// <summary>Creates an outcome for a command whose effect is unknown.</summary>
        public InDoubt(CommandId commandId, string cause)
            : base(commandId) => Cause = cause;

        /// <summary>A human-readable description of the failure that left the command's outcome unknown.</summary>
        public string Cause { get; }
    }
}
