using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Recognizes the records that <see cref="AggregateEditor"/> has emptied. They have no hash of their content, and a rejection
/// among them has <see cref="Tombstones.Reason"/> in place of its own.</summary>
internal static class RemovedCommands
{
    private const string Conflict = "conflict";

    public static bool Has(ulong fingerprint, string reason) => fingerprint == 0 && reason is Tombstones.Reason or Conflict;

    public static bool Has(LoggedCommand command) => command.Outcome switch
    {
        Outcome.Rejected rejected => Has(command.Header.Fingerprint, rejected.Reason),
        Outcome.Conflict => Has(command.Header.Fingerprint, Conflict),
        _ => command is { Streams: [], LacksStreams: false } && !CommandFingerprint.HasContent(command.Header.Fingerprint),
    };
}
