using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Asks whether a command is the retry of a recorded one, without deciding it. It takes the path of a command, so it waits behind an
/// earlier attempt that is queued for the same stream. The answer is the recorded outcome, or <see cref="NotRecorded"/>.
/// </summary>
/// <param name="stream">The first stream that the command names, or any other in its partition.</param>
/// <param name="id">The id of the command.</param>
/// <param name="options">Its tenant, and the headers that must not contradict the recorded ones.</param>
/// <param name="fingerprint">Its fingerprint; 0 to match any content.</param>
/// <param name="command">The name of its type; empty to match any.</param>
/// <param name="requiresTenant">Whether the tenants must be equal even if one of the two commands has none.</param>
/// <param name="requiresHeaders">Whether each recorded header must be among those of the options.</param>
internal sealed class RetryProbe(
    StreamId stream, CommandId id, CommandOptions options, ulong fingerprint, string command, bool requiresTenant,
    bool requiresHeaders = false)
    : WriteRequest(id, options)
{
    /// <summary>Takes the place of a command's name between processes. A release without probes reports it as unknown.</summary>
    public const string SentName = "?";

    private const string NoRecord = "daybook.not-recorded";

    public override Target First => new(stream, null!, false);

    public override ExpectedVersion Expected => ExpectedVersion.Any;

    public override ulong Fingerprint => fingerprint;

    public override long CausedAt => CommandIndex.AnyAge;

    public override string Name => SentName;

    /// <summary>The answer when no matching command is recorded.</summary>
    public Outcome NotRecorded => new Outcome.Rejected(Id, NoRecord, null);

    /// <summary>The recorded outcome in an answer; null when there is none.</summary>
    public static Outcome? OutcomeIn(Outcome answer) => answer is Outcome.Rejected { Reason: NoRecord } ? null : answer;

    /// <summary>Reads what follows <see cref="SentName"/>.</summary>
    public static RetryProbe Read(ref RecordDecoder decoder, in CommandHeader header) =>
        new(decoder.ReadStream(), header.CommandId, header.Options, header.Fingerprint, decoder.ReadText(), decoder.ReadByte() != 0,
            decoder.ReadByte() != 0);

    /// <summary>Whether two commands were sent for different tenants. A command without a tenant conflicts with none.</summary>
    public static bool TenantsDiffer(string? one, string? other) => one is not null && other is not null && one != other;

    /// <summary>Whether a recorded command is the one that it asks for.</summary>
    public bool Matches(in CommandHeader recorded) =>
        (Options.Receipt?.Matches(recorded.Receipt) == true || HasSameContent(recorded))
        && (requiresTenant ? recorded.Options.Tenant == Options.Tenant : !TenantsDiffer(recorded.Options.Tenant, Options.Tenant))
        && !Contradicts(recorded.Options.Headers);

    public override Decision Decide(ReadOnlySpan<StreamState> states, CommandContext context) =>
        throw new InvalidOperationException("A probe decides nothing.");

    public override void Write(RecordEncoder encoder, EventCodec codec)
    {
        encoder.WriteText(SentName);
        encoder.WriteText(stream.Value);
        encoder.WriteText(command);
        encoder.WriteByte(requiresTenant ? (byte)1 : (byte)0);
        encoder.WriteByte(requiresHeaders ? (byte)1 : (byte)0);
    }

    /// <summary>Without a fingerprint any content matches, unless the receipts show that it came from another request.</summary>
    private bool HasSameContent(in CommandHeader recorded) =>
        (fingerprint != 0 || Options.Receipt is null || recorded.Receipt is null)
        && !CommandFingerprint.Differ(recorded.Fingerprint, fingerprint)
        && (command.Length == 0 || recorded.Fingerprint == 0 || CommandFingerprint.IsOf(command, recorded.Fingerprint));

    // Until all behaviors have run, a missing header proves nothing: a later one may add it.
    private bool Contradicts(IReadOnlyDictionary<string, string>? recorded) => recorded is not null
        && recorded.Any(header => !header.Key.StartsWith("daybook.", StringComparison.Ordinal)
            && (Options.Headers?.GetValueOrDefault(header.Key) is { } sent ? sent != header.Value : requiresHeaders));
}
