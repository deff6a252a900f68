using System.Text;
using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>
/// What became of a command. A value, never an exception: the four cases are <see cref="Accepted"/>, <see cref="Rejected"/>,
/// <see cref="Conflict"/> and <see cref="InDoubt"/>. The first three are durable: a retry with the same id within the command retention
/// returns the same one. As JSON it has its case as <c>outcome</c>.
/// </summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "outcome")]
[JsonDerivedType(typeof(Accepted), "accepted")]
[JsonDerivedType(typeof(Rejected), "rejected")]
[JsonDerivedType(typeof(Conflict), "conflict")]
[JsonDerivedType(typeof(InDoubt), "in-doubt")]
public abstract record Outcome
{
    private Outcome(CommandId commandId) => CommandId = commandId;

    /// <summary>The command this is the outcome of.</summary>
    [JsonConverter(typeof(IdentifierConverter))]
    public CommandId CommandId { get; }

    /// <summary>The command took effect; its events are durable.</summary>
    public sealed record Accepted : Outcome
    {
        /// <summary>States that the command took effect.</summary>
        /// <param name="commandId">The command.</param>
        /// <param name="position">The journal record that made it so (for a transaction: the decision of its coordinator).</param>
        /// <param name="version">The version of the first named aggregate after it.</param>
        public Accepted(CommandId commandId, Position position, StreamVersion version)
            : base(commandId) => (Position, Version) = (position, version);

        /// <summary>
        /// The journal record that made it so. A transaction across partitions has further positions, so wait for the whole outcome to
        /// read your own write, or use <see cref="CommandOptions.WaitFor"/>.
        /// </summary>
        [JsonConverter(typeof(IdentifierConverter))]
        public Position Position { get; }

        /// <summary>The version of the command's first aggregate after it; meaningful for commands of one aggregate.</summary>
        [JsonConverter(typeof(IdentifierConverter))]
        public StreamVersion Version { get; }

        /// <summary>
        /// What the handler returned beside its events (<see cref="Decision{TResult}"/>), also to a retry; null for nothing. Take it by its
        /// type: <c>outcome is Outcome.Accepted { Result: Ticket ticket }</c>. A result that this program cannot read any more, since its
        /// type was changed, renamed or removed, is there in its stored form, as an <see cref="EventData"/>.
        /// </summary>
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
        public object? Result { get; init; }

        /// <summary>
        /// The projections that this reply waited for, but that may not show the command yet because they are late or parked. Null if all
        /// show it, or if the reply waited for none. It is not recorded, and equality ignores it.
        /// </summary>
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

    /// <summary>The handler refused; nothing was recorded but the refusal itself.</summary>
    public sealed record Rejected : Outcome
    {
        /// <summary>States that the handler refused.</summary>
        public Rejected(CommandId commandId, string reason, string? detail)
            : base(commandId) => (Reason, Detail) = (reason, detail);

        /// <summary>A short stable code such as <c>insufficient-funds</c>.</summary>
        public string Reason { get; }

        /// <summary>A sentence for people; null when none was given.</summary>
        public string? Detail { get; }
    }

    /// <summary>The stream was not at the expected version; nothing was written.</summary>
    public sealed record Conflict : Outcome
    {
        /// <summary>States that the stream was not at the expected version.</summary>
        public Conflict(CommandId commandId, StreamId stream, StreamVersion actual)
            : base(commandId) => (Stream, Actual) = (stream, actual);

        /// <summary>The stream in conflict.</summary>
        [JsonConverter(typeof(IdentifierConverter))]
        public StreamId Stream { get; }

        /// <summary>The version it was at: read from there on and decide again, with a new command id.</summary>
        [JsonConverter(typeof(IdentifierConverter))]
        public StreamVersion Actual { get; }
    }

    /// <summary>
    /// It is not known whether the command took effect: its owner was lost or failed before it could answer, or cannot read its record. Ask
    /// <c>IDaybook.OutcomeOfAsync</c>, or send the command again with the same id; both are safe.
    /// </summary>
    public sealed record InDoubt : Outcome
    {
        /// <summary>States that it is not known.</summary>
        public InDoubt(CommandId commandId, string cause)
            : base(commandId) => Cause = cause;

        /// <summary>What got in the way, for people.</summary>
        public string Cause { get; }
    }
}
