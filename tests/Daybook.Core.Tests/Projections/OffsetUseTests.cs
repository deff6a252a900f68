using Daybook.Projections;

namespace Daybook.Core.Tests.Projections;

public sealed class OffsetUseTests
{
    [Theory]
    [InlineData(typeof(Plain), "None"), InlineData(typeof(ByInterface), "Event")]
    [InlineData(typeof(ByDelegate), "Event"), InlineData(typeof(ByBatch), "Batch")]
    public void Injected_code_that_gets_an_event_may_rely_on_rising_offsets(Type projection, string use) =>
        Assert.Equal(use, MentionedEvents.UsesOf(projection).Offsets.ToString());

    public interface IRepeats<T>
    {
        bool IsNew(T state, RecordedEvent recorded);
    }

    public sealed class Plain(Action<object> handle)
    {
        public void Apply(ProjectionBatch batch)
        {
            foreach (var projected in batch.Events.Where(each => each.Body is not string).ToList())
                handle(projected.Body);
        }
    }

    public sealed class ByInterface(IRepeats<int> repeats)
    {
        public bool Apply(ProjectedEvent projected) => repeats.IsNew(0, projected.Recorded);
    }

    public sealed class ByDelegate(Func<RecordedEvent, Position> positionOf)
    {
        public Position Apply(ProjectedEvent projected) => positionOf(projected.Recorded);
    }

    public sealed class ByBatch(Action<ProjectionBatch> handle)
    {
        public void Apply(ProjectionBatch batch) => handle(batch);
    }
}
