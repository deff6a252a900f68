using System.Collections.Concurrent;
using Daybook.Embedded;
using Daybook.Messaging;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Subjects;
using Daybook.Tiering;

namespace Daybook.Testing.Tests.Ordering;

public sealed class ErasureOrderTests
{
    [Theory, InlineData(8), InlineData(3), InlineData(13)]
    public async Task Ordered_consumers_get_only_the_last_copy_of_the_notice(int partitions)
    {
        using var folder = new TemporaryFolder();
        var keys = new MemorySubjectKeyStore();
        await using (var old = await Builder(8).OpenAsync())
        {
            await old.SendAsync(new Enlist("ann", "Ann"), new(Guid.NewGuid()));
            await old.PersonalData.ForgetAsync(StreamId.For("ringer", "ann"));
            await old.SendAsync(new Enlist("bob", "Bob"), new(Guid.NewGuid()));
            if (partitions != 8)
                await old.Admin.RepartitionAsync(new DaybookBuilder().UseEmbedded(folder[$"{partitions}"]), partitions);
        }
        var hearing = new Hearing();
        await using var broker = new Broker();

        await using var book = await Builder(partitions).AddProjection<Roll, Seen>().AddReaction<OrderedEar>()
            .AddOrderedOutlet("roll", broker, start: ReactionStart.Beginning).OpenAsync(hearing);
        await book.WaitUntilSettledAsync();

        var stored = await book.Streams.ReadAllAsync().Select(each => each.Recorded.Position).ToListAsync();
        Position[] expected = [stored[0], stored[^2], stored[^1]];
        Assert.Equal(partitions + 2, stored.Count);
        Assert.Equal(new Seen(3), await book.ReadModel<Seen>().GetAsync("all"));
        Assert.Equal(expected, hearing.Events.Select(each => each.Recorded.Position));
        Assert.Equal(expected, await book.Streams.SubscribeAsync("roll").Take(3).Select(each => each.Recorded.Position).ToListAsync());
        Assert.Equal(expected, broker.Messages.Select(each => each.Recorded.Position));
        Assert.Equal(broker.Messages, broker.Messages.Reverse().OrderBy(SequenceOf, StringComparer.Ordinal));

        DaybookBuilder Builder(int count) => new DaybookBuilder().UseEmbedded(folder[$"{count}"]).AddHandlers(typeof(Handlers))
            .UseSubjectKeys(keys).Configure(options => options.Partitions = count);

        static string SequenceOf(OutgoingMessage message) => message.Headers.Single(each => each.Key == MessageHeaders.Sequence).Value;
    }

    [EventType("order.enlisted")]
    private sealed record Enlisted([PersonalData] string? Name);

    private sealed record Enlist(string Ringer, [PersonalData] string Name);

    private sealed record Ringer
    {
        public static Ringer Create(Enlisted _) => new();
    }

    private static class Handlers
    {
        public static Decision Handle(Enlist command, Ringer? ringer) => Decision.Emit(new Enlisted(command.Name));
    }

    private sealed record Seen(int Events);

    [Projection("roll")]
    private sealed class Roll : IDocumentProjection<Seen>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Seen? Apply(string key, Seen? document, ProjectedEvent projected) => new((document?.Events ?? 0) + 1);
    }

    private sealed class Broker : IBroker, IPublisher
    {
        public ConcurrentQueue<OutgoingMessage> Messages { get; } = [];

        public LastMessage? Last => null;

        public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default) => new(this);

        public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
        {
            foreach (var message in messages)
                Messages.Enqueue(message);
            return default;
        }

        public ValueTask DisposeAsync() => default;
    }
}
