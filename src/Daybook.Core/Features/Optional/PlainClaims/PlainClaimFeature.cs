using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Replaces and erases the claims that are named by a unique value, once the book is at level 0.7.0.</summary>
internal sealed class PlainClaimFeature : BookFeature
{
    public override IEnumerable<RequestType> Requests => [new(ClaimStepQuery.Number, ClaimStepQuery.Read)];

    public override void Attach(Book book, FeatureParts parts)
    {
        var steps = parts.Services.Add(new ClaimSteps(book));
        var job = parts.Services.Add(new ClaimSwitch(book, steps, parts.Jobs));
        book.Removals.Kinds.Add(ClaimRemoval.Kind, (order, context) => new ClaimRemoval(order, context));
        book.Removals.JournalKinds.Add(ClaimRemoval.Kind);
        parts.Places.Add(new PlainClaimPlace(book, steps));
        parts.Arriving.Add(token => steps.IsPending ? steps.RefreshAsync(token) : Task.CompletedTask);
        parts.Owned.Add(_ => job.StartIfPending());
        book.Client.Models.Changed += job.StartIfPending;
    }
}
