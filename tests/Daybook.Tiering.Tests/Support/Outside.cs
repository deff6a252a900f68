using System.Collections.Concurrent;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Tiering.Tests.Support;

/// <summary>What the reactions and the outlet of a book of jars have done.</summary>
internal sealed class Outside
{
    /// <summary>Each effect, such as <c>mail 10</c> for a jar that was filled by 10.</summary>
    public ConcurrentQueue<string> Effects { get; } = new();

    /// <summary>How often the outlet has contacted its broker.</summary>
    public int Claims { get; private set; }

    /// <summary>Adds timers, a reaction, a concurrent reaction and an outlet. The book needs this object among its services.</summary>
    public DaybookBuilder AddTo(DaybookBuilder builder) => Outlet.Add(
        builder.AddTimers().AddReaction<Mailing>().AddReaction<Calling>(), "broker", typeof(Broker), ReactionStart.Now,
        (_, _, _, _) => new Broker(this));

    private ValueTask Note(string effect, object body)
    {
        if (body is Filled filled)
            Effects.Enqueue($"{effect} {filled.By}");
        return default;
    }

    [Reaction("mailing")]
    private sealed class Mailing(Outside outside) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Filled;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => outside.Note("mail", context.Event);
    }

    [Reaction("calling")]
    private sealed class Calling(Outside outside) : IReaction
    {
        public int Concurrency => 4;

        public bool Concerns(ProjectedEvent projected) => projected.Body is Filled;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => outside.Note("call", context.Event);
    }

    private sealed class Broker(Outside outside) : Outlet(projected => projected.Body as Filled)
    {
        protected override ValueTask<(JournalOffset Offset, Guid Id)?> ClaimAsync(IEventFeed feed, CancellationToken cancellationToken)
        {
            outside.Claims++;
            return default;
        }

        protected override async ValueTask<(JournalOffset Offset, Guid Id)?> PublishAsync(
            ProjectionBatch batch, CancellationToken cancellationToken)
        {
            foreach (var projected in batch.Events)
                await outside.Note("message", projected.Body);
            return null;
        }

        protected override CancellationToken LossIn(PartitionId partition) => CancellationToken.None;

        protected override ValueTask ReleaseAsync(PartitionId partition, Epoch epoch) => default;
    }
}
