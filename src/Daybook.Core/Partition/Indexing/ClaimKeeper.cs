using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// The part of the machine that is the <see cref="IdHome"/> of some command ids. It puts the claims of each id into one order, and each
/// claim lists the claimants of those before it. A claim is answered only when it is durable, so a fenced owner answers none.
/// </summary>
internal sealed class ClaimKeeper(PartitionContext context, Recorder recorder)
{
    private readonly CommandWindow _window = context.State.Commands;

    public void Take(ClaimRequest request)
    {
        var claim = request.Claim;
        var latest = _window.FindLatest(claim.Key);
        if (!KnowsLatest(request, latest))
            context.Outbox.ReplyWhenDurable(request, new ClaimPlace(latest, _window.Added));
        else if (claim.Claimant is not { } claimant)
            context.Outbox.ReplyFromMemory(request, null);
        else if (Refusal() is { } refusal)
            context.Outbox.Fail(request, refusal);
        else
            Record(request, claimant);
    }

    private bool KnowsLatest(ClaimRequest request, Location? latest)
    {
        if (request.Place is not { } read)
            return latest is null && !context.State.Runs.MayContain(request.Claim.Key, request.Claim.CausedAt);
        var hasAllSince = read.CheckedAt >= _window.Oldest;
        return hasAllSince && (latest is null || latest == read.Record);
    }

    private DaybookException? Refusal() => context.History.HasRoom ? null : PartitionErrors.IndexLags(context.Id);

    private void Record(ClaimRequest request, Claimant claimant)
    {
        var claim = request.Claim;
        Location at;
        try
        {
            at = recorder.Claim(claim, claimant.AddTo(request.Earlier));
        }
        catch (DaybookException e)
        {
            context.Outbox.Fail(request, e);
            return;
        }
        context.Guard?.Ids.Add(claim.Key);
        _window.Add(claim.Key, at);
        context.Outbox.ReplyWhenDurable(request, null);
    }
}
