namespace Daybook.Core.Features;

/// <summary>Keeps the events table equal to the journals, in a book that has added it.</summary>
internal sealed class EventsTableFeature : BookFeature
{
    public override void Prepare(DaybookBuilder builder, BookPlan plan)
    {
        if (builder.Projections.HasEventsTable)
            plan.Features.Services.Add(new EventRowDecoder(plan.Models));
    }

    public override void Attach(Book book, FeatureParts parts)
    {
        if (parts.Services.Find<EventRowDecoder>() is not { } decoder)
            return;
        var follower = parts.Services.Add(new EventsTableFollower(book.Engine.Services, book.Running, decoder));
        parts.AddPartitionJob(follower.JobOf);
        parts.Places.Add(follower);
    }
}
