using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>A claim of a command id, as its <see cref="IdHome"/> gets it.</summary>
/// <param name="Key">The <see cref="IdHome.KeyOf"/> of the id.</param>
/// <param name="CausedAt">See <see cref="CommandOptions.CausedAt"/>.</param>
/// <param name="Claimant">The owner that wants to record the id; null to write nothing, and only list the claimants.</param>
internal readonly record struct IdClaim(CommandId Key, long CausedAt, Claimant? Claimant);

/// <summary>Where the latest claim of an id is, if there is one.</summary>
/// <param name="Record">Its durable record, if the window has it. Otherwise it may be in the runs.</param>
/// <param name="CheckedAt">The number of the next command of the window. This holds for all before it.</param>
internal sealed record ClaimPlace(Location? Record, long CheckedAt);

/// <summary>
/// Adds a claimant to those of an id. The response is null once that is durable. If the id may have claims that the request does not know,
/// nothing is written, and the response says where to read them.
/// </summary>
/// <param name="claim">The claim.</param>
/// <param name="place">The response to the previous request for this claim; null for the first.</param>
/// <param name="earlier">The claimants that were read there.</param>
internal sealed class ClaimRequest(IdClaim claim, ClaimPlace? place, Claimant[] earlier) : Request<ClaimPlace?>
{
    public IdClaim Claim => claim;

    public ClaimPlace? Place => place;

    public Claimant[] Earlier => earlier;
}
