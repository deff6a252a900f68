using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>
/// Optional settings for sending a command with <see cref="IDaybook.SendAsync{TCommand}"/>, such as its user, tenant or headers.
/// </summary>
/// <remarks>
/// The correlation id, causation id, tenant, user and headers are recorded with the outcome. Events carry them as
/// <see cref="EventMetadata"/>.
/// </remarks>
/// <example>
/// <code>
/// var options = new CommandOptions { User = "user-17", WaitFor = ["balances"] };
/// Outcome outcome = await book.SendAsync(new Transfer("alice", "bob", 30), id, options);
/// </code>
/// </example>
public sealed record CommandOptions
{
    /// <summary>An instance with every option at its default.</summary>
    public static CommandOptions None { get; } = new();

    /// <summary>The id of the message or command that caused this command; at most 200 characters. Default null.</summary>
    public string? CausationId { get; init; }

    /// <summary>An id shared by all commands and events of one workflow; at most 200 characters. Default null.</summary>
    public string? CorrelationId { get; init; }

    /// <summary>
    /// The tenant to record with the command; at most 200 characters. Default null. To keep tenants' data separate, use <c>ForTenant</c>.
    /// </summary>
    public string? Tenant { get; init; }

    /// <summary>Who sent the command; at most 4,000 characters. Default null. Events have it as the header <c>daybook.user</c>, which
    /// <see cref="Headers"/> cannot set. It is not encrypted, and only a redaction removes it, so use an opaque id.</summary>
    public string? User { get; init; }

    /// <summary>
    /// Custom metadata to record with the command. A name has 1 to 200 characters, and a value at most 4,000. Do not modify the dictionary
    /// until the command completes. Default null.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }

    /// <summary>
    /// The version that the aggregate must have, for optimistic concurrency. A mismatch returns <see cref="Outcome.Conflict"/>. Default:
    /// any version. Not allowed for a command on several aggregates.
    /// </summary>
    public ExpectedVersion ExpectedVersion { get; init; } = ExpectedVersion.Any;

    /// <summary>
    /// The names of the projections that must apply an accepted command's events before the call returns. An empty list waits for none.
    /// Default null: waits for the projections marked <c>RepliesWait</c>. That default does not apply to events appended without a handler,
    /// or to commands from reactions and timers. Command middleware (a behavior) cannot change this option.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? WaitFor { get; init; }

    /// <summary>A hash of the request that the command was created from. A retry is then recognized by that instead of by the command's
    /// content. Its low 40 bits are recorded as they are, so it can also be an earlier fingerprint of the command. 0 for none.</summary>
    internal ulong RequestHash { get; init; }

    /// <summary>A hash of the user who chose the command's id. It becomes part of the fingerprint, so that the same command from
    /// another user is not taken for a retry. 0 for none.</summary>
    internal ulong Sender { get; init; }

    /// <summary>The HTTP request that the command was created from; null for none.</summary>
    internal RequestReceipt? Receipt { get; init; }

    /// <summary>Whether a route or a reaction builds the command again for each attempt, so a retry may name other aggregates.</summary>
    internal bool IsRebuilt { get; init; }

    /// <summary>The activity in which the command was sent, in the form of W3C Trace Context; null for none.</summary>
    internal string? TraceParent { get; init; }

    /// <summary>For a command that a reaction or timer sends, the Unix time in seconds of its event, or at which the timer was due. 0 for
    /// any other command.</summary>
    internal long CausedAt { get; init; }

    /// <summary>For an import, the time that the events had in their source. They keep it, and the record also gets the time of
    /// writing.</summary>
    internal DateTimeOffset? OriginalTime { get; init; }

    /// <summary>The tenant whose scope has issued these options. An application cannot set it, unlike a header.</summary>
    internal string? Scope { get; init; }

    /// <summary>Returns a copy of these options with a header added or replaced.</summary>
    public CommandOptions With(string header, string value) => this with
    {
        Headers = new Dictionary<string, string>(Headers ?? ImmutableDictionary<string, string>.Empty) { [header] = value },
    };

    private bool PrintMembers(StringBuilder builder)
    {
        builder.Append("CausationId = ").Append(CausationId).Append(", CorrelationId = ").Append(CorrelationId)
            .Append(", Tenant = ").Append(Tenant).Append(", User = ").Append(User).Append(", Headers = ").Append(Headers)
            .Append(", ExpectedVersion = ").Append(ExpectedVersion);
        if (WaitFor is not null)
            builder.Append(", WaitFor = ").AppendJoin(' ', WaitFor);
        return true;
    }
}
