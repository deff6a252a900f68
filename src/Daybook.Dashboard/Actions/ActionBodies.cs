using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Operations;

namespace Daybook.Dashboard.Actions;

/// <summary>Where a parked projection is to go on.</summary>
/// <param name="Projection">Its name.</param>
/// <param name="Partition">The partition; null for wherever it is parked.</param>
/// <param name="Skip">The offset of the event to leave out, which needs a partition; null to try it again.</param>
internal sealed record Resumption(string Projection, int? Partition = null, long? Skip = null);

/// <summary>Which records are to be deleted.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Before">The offset of the first record that is kept.</param>
internal sealed record Truncation(int Partition, long Before);

/// <summary>Which fields of stored events are to be replaced; see <see cref="RedactionRequest"/>.</summary>
/// <param name="Stream">The stream of the events.</param>
/// <param name="Versions">Their versions.</param>
/// <param name="Fields">The fields.</param>
/// <param name="Reason">Why.</param>
/// <param name="Tenant">The tenant whose plain key the stream has; null for a stored name.</param>
/// <param name="DryRun">Whether to report only.</param>
/// <param name="IncludeDoubtful">Whether doubtful matches are replaced too.</param>
/// <param name="ExcludeDoubtful">Whether to leave those matches as they are.</param>
/// <param name="Force">Whether to proceed past unreachable read models.</param>
internal sealed record Redaction(
    string Stream, long[] Versions, RedactedField[] Fields, string Reason, string? Tenant = null, bool DryRun = false,
    bool IncludeDoubtful = false, bool ExcludeDoubtful = false, bool Force = false);

/// <summary>Which aggregates are to be deleted for good.</summary>
/// <param name="Streams">Their streams.</param>
/// <param name="Tenant">The tenant whose plain keys they have; null for stored names.</param>
/// <param name="DryRun">Whether to report only.</param>
/// <param name="Force">Whether to proceed past stopped consumers and unreachable read models.</param>
internal sealed record Deletion(string[]? Streams, string? Tenant = null, bool DryRun = false, bool Force = false);

/// <summary>Which projection is to be built anew.</summary>
/// <param name="Projection">Its name.</param>
internal sealed record Rebuild(string Projection);

/// <summary>Which projection may lack deleted events.</summary>
/// <param name="Projection">Its name.</param>
internal sealed record Acceptance(string Projection);

/// <summary>Where a partition is to move.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Process">The process that is to own it, by its name.</param>
internal sealed record Move(int Partition, string Process);

/// <summary>Which partition is to ask how its transactions in doubt have ended.</summary>
/// <param name="Partition">The partition that has prepared them.</param>
internal sealed record Settlement(int Partition);

/// <summary>Which dead letter is to be replayed or dropped.</summary>
/// <param name="Reaction">The name of its reaction.</param>
/// <param name="Stream">The stream of its event.</param>
/// <param name="Version">The version of the event there.</param>
internal sealed record Letter(string Reaction, string Stream, long Version);

/// <summary>Which tenant is to be suspended, resumed or deleted.</summary>
/// <param name="Tenant">Its name.</param>
/// <param name="Force">Whether a deletion proceeds past stopped consumers and unreachable read models.</param>
internal sealed record TenantChange(string Tenant, bool Force = false);

/// <summary>Which projection, reaction or outlet is to be paused or resumed.</summary>
/// <param name="Name">Its name, with the prefix <c>reaction:</c> for a reaction or outlet.</param>
/// <param name="Reason">Why it is paused; null for no reason.</param>
internal sealed record PauseChange(string Name, string? Reason = null);

/// <summary>Which named subscription is to be deleted.</summary>
internal sealed record Retirement(string Subscription);

/// <summary>A request to finalize an upgrade. It has no arguments.</summary>
internal sealed record Finalization;

/// <summary>What an action has done.</summary>
/// <param name="Note">What an operator should know of it; null for nothing.</param>
/// <param name="Events">How many events a rewind repeats; null for any other action.</param>
internal sealed record ActionResult(string? Note = null, long? Events = null);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(Resumption))]
[JsonSerializable(typeof(Truncation))]
[JsonSerializable(typeof(Redaction))]
[JsonSerializable(typeof(Deletion))]
[JsonSerializable(typeof(Rebuild))]
[JsonSerializable(typeof(Acceptance))]
[JsonSerializable(typeof(Move))]
[JsonSerializable(typeof(Settlement))]
[JsonSerializable(typeof(Letter))]
[JsonSerializable(typeof(TenantChange))]
[JsonSerializable(typeof(PauseChange))]
[JsonSerializable(typeof(RewindOrder))]
[JsonSerializable(typeof(Retirement))]
[JsonSerializable(typeof(Finalization))]
[JsonSerializable(typeof(ActionResult))]
internal sealed partial class ActionJson : JsonSerializerContext;
