using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Answers a request from the record that has its command id.</summary>
internal static class RecordAnswers
{
    /// <returns>An outcome, or the error for a different command under the same id.</returns>
    public static Reply For(Request<Outcome> request, Outcome outcome, in CommandHeader recorded, BookModel model, bool isElsewhere = false)
    {
        if (request is WriteRequest { Options.Receipt: not null } repeated && outcome is Outcome.Accepted accepted)
            outcome = accepted with { Address = AddressFor(repeated, recorded, isElsewhere) };
        switch (request)
        {
            case RetryProbe probe:
                return probe.ReplyWith(probe.Matches(recorded) ? outcome : probe.NotRecorded);
            case WriteRequest other when RetryProbe.TenantsDiffer(recorded.Options.Tenant, other.Options.Tenant):
                return new Reply(other, new DaybookException(ErrorCode.CommandIdReused,
                    $"The id {other.Id} belongs to a command of another tenant. Include the tenant when you derive ids; "
                        + "nothing was written."));
            case WriteRequest other when CommandFingerprint.Differ(recorded.Fingerprint, other.Fingerprint)
                && other.Options.Receipt?.Matches(recorded.Receipt) != true:
                return new Reply(other, CommandFingerprint.IsOf(CommandFingerprint.Append, recorded.Fingerprint)
                    ? PartitionErrors.ReusedAfterAppend(other)
                    : outcome is Outcome.Accepted && other.Options.Receipt?.MayMatch(recorded.Receipt) == true
                    ? PartitionErrors.ReusedOrRepeated(other)
                    : PartitionErrors.Reused(other, model.NameOf(recorded.Fingerprint)));
            case WriteRequest retry:
                retry.IsRetry = true;
                return request.ReplyWith(outcome);
            default:
                return request.ReplyWith(outcome);
        }
    }

    /// <inheritdoc cref="Outcome.Accepted.Address"/>
    private static string? AddressFor(WriteRequest retry, in CommandHeader recorded, bool isElsewhere) =>
        (recorded.Receipt is { } text ? RequestReceipt.Parse(text).Address : null)
        ?? (isElsewhere || (retry.Fingerprint != 0 && recorded.Fingerprint != retry.Fingerprint) ? "" : null);
}
