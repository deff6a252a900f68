using System.Data.Common;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Hosting.Tests.Consumers;

public sealed record Write(string Note, string Text, int Padding, bool Rings);

public sealed record Ring(string Note, string Text);

[EventType("contract.written")]
public sealed record Written(string Text, string Padding);

public sealed record Note(int Count)
{
    public static Note Create(Written e) => new(1);

    public Note Apply(Written e) => new(Count + 1);
}

public static class NoteHandlers
{
    public static Decision Handle(Write c, Note? note)
    {
        var written = Decision.Emit(new Written(c.Text, new string('p', c.Padding)));
        return c.Rings ? written.Schedule(new Ring(c.Note, c.Text), DateTimeOffset.UnixEpoch, $"ring {note?.Count}") : written;
    }

    public static Decision Handle(Ring c, Note note) => Decision.Reject("rung");
}

/// <summary>A healthy projection next to the consumer under test.</summary>
[Projection("bystander")]
internal sealed class Bystander : IDocumentProjection<JarRow>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Written ? ["all"] : [];

    public JarRow Apply(string key, JarRow? document, ProjectedEvent projected) => new(key, (document?.Amount ?? 0) + 1);
}

[Projection(Subject.Own)]
internal class NoteDocuments(Witness witness) : IDocumentProjection<Note>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Written ? [projected.Recorded.Stream.Key] : [];

    public Note Apply(string key, Note? document, ProjectedEvent projected)
    {
        witness.SeeAsync(projected.Body, default).GetAwaiter().GetResult();
        return new(1);
    }
}

[Projection(Subject.Own, Order = ProjectionOrder.ByCommand)]
internal sealed class AtomicDocuments(Witness witness) : NoteDocuments(witness);

[Projection(Subject.Own, Handles = HandledRemovals.All)] // it stores nothing
internal sealed class NoteRows(Witness witness) : IRelationalProjection
{
    public ValueTask CreateAsync(DbConnection connection, CancellationToken cancellationToken = default) => default;

    public async ValueTask ApplyAsync(DbConnection connection, ProjectionBatch batch, CancellationToken cancellationToken = default)
    {
        foreach (var projected in batch.Events)
            await witness.SeeAsync(projected.Body, cancellationToken);
    }
}

[Reaction(Subject.Own, Start = ReactionStart.Beginning)]
internal class NoteReaction(Witness witness) : IReaction
{
    public bool Concerns(ProjectedEvent projected) => projected.Body is Written;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        new(witness.SeeAsync(context.Event, cancellationToken));
}

[Reaction(Subject.Own, Start = ReactionStart.Beginning, InOrder = true)]
internal sealed class OrderedReaction(Witness witness) : NoteReaction(witness);

internal sealed class NoteOutlet(Witness witness) : Outlet(projected => projected.Body as Written)
{
    protected override ValueTask<(JournalOffset Offset, Guid Id)?> ClaimAsync(IEventFeed feed, CancellationToken token) => default;

    protected override async ValueTask<(JournalOffset Offset, Guid Id)?> PublishAsync(ProjectionBatch batch, CancellationToken token)
    {
        foreach (var projected in batch.Events)
        {
            try
            {
                await witness.SeeAsync(projected.Body, token);
            }
            catch (InvalidOperationException e)
            {
                throw new PoisonEventException(Subject.Own, projected.Recorded, e);
            }
        }
        return null;
    }

    protected override CancellationToken LossIn(PartitionId partition) => default;

    protected override ValueTask ReleaseAsync(PartitionId partition, Epoch epoch) => default;
}

[Authorizes(false)]
internal sealed class RingBehavior(Witness witness) : ICommandBehavior
{
    public async ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
    {
        if (command is Ring ring)
            await witness.SeeAsync(new Written(ring.Text, ""), cancellationToken);
        return await next(options);
    }
}
