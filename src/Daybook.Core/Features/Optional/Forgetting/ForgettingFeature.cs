namespace Daybook.Core.Features;

/// <summary>Makes forgetting a data subject a removal, which reaches every place.</summary>
internal sealed class ForgettingFeature : BookFeature
{
    public override void Attach(Book book, FeatureParts parts)
    {
        var erasure = new SubjectErasure(book.Checked, book, book.Engine.Router);
        parts.Services.Add<IForgetting>(new ForgettingClient(book, erasure));
        book.Removals.Kinds.Add(ForgettingPlan.Kind, (order, context) => new SubjectRemoval(order, context, erasure));
    }
}
