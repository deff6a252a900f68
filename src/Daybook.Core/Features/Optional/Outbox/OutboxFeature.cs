using Daybook.Core.Rpc;
using Daybook.Outboxes;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Sends the commands that applications queue in their own database transactions.</summary>
internal sealed class OutboxFeature : BookFeature
{
    public override IEnumerable<RequestType> Requests =>
    [
        new(RelayQuery.Number, RelayQuery.Read),
        new(AddLetterQuery.Number, AddLetterQuery.Read),
        new(FindLetterQuery.Number, FindLetterQuery.Read),
        new(SealQuery.Number, SealQuery.Read),
        new(CloseIdQuery.Number, CloseIdQuery.Read),
        new(RowBookQuery.Number, RowBookQuery.Read),
    ];

    public override void Prepare(DaybookBuilder builder, BookPlan plan)
    {
        if (builder.Settings.Find<OutboxTables>() is not { } tables || builder.Setup.IsStandIn)
            return;
        if (plan.ReadModels.Names.Contains(ProjectionId.ReactionPrefix + OutboxLetters.Reaction))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The outbox keeps its dead letters under the name '{OutboxLetters.Reaction}', which a reaction has. Rename the reaction.");
        plan.Features.HasSideEffects = true;
        plan.Features.Services.Add(tables.All.ToDictionary(each => each.Key, each => each.Value()));
        if (builder.Settings.Find<RejectionHandlers>() is { } handlers)
            plan.Features.Services.Add(handlers);
    }

    public override void Attach(Book book, FeatureParts parts)
    {
        var outboxes = new BookOutboxes(book, parts.Services.Find<Dictionary<string, IOutboxTable>>() ?? []);
        parts.Places.Add(new OutboxRemoval(book, outboxes)); // another process may have an outbox, and letters outlive theirs
        parts.Services.Add<RecordRejection>((request, options, reason, token) =>
            CloseIdQuery.RejectAsync(book.Client, request, options, reason, token));
        if (outboxes.Tables.Count == 0)
            return;
        parts.Services.Add(outboxes);
        parts.Services.Add(outboxes.Letters);
        parts.Owned.Add(outboxes.Start);
        outboxes.StartRecording(parts.Jobs);
        foreach (var (name, table) in outboxes.Tables)
            book.Engine.Parts.Own(new TableReservation(book, name, table));
        book.Findings.Report(OutboxLetters.Reaction, outboxes.Letters.Describe);
    }
}
