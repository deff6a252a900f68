using System.Text.Json;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Xunit.Sdk;

namespace Daybook.Messaging.Tests.Faults;

/// <summary>While a broker refuses, delays and drops at random, each event is stored once and in order, or parks the outlet.</summary>
[Integration]
public sealed class RandomFaultTests
{
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private static readonly string[] s_brokers = ["kafka", "pulsar", "nats"];

    public enum Bug
    {
        None,
        IgnoresFailures,
        ForgetsLastMessage,
        IgnoresGaps,
    }

    public static TheoryData<string, int> Runs()
    {
        var runs = new TheoryData<string, int>();
        foreach (var broker in s_brokers)
        {
            for (var seed = 1; seed <= Tier.Size(usual: 1, soak: 10); seed++)
                runs.Add(broker, seed);
        }
        return runs;
    }

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Runs))]
    public Task Each_event_is_stored_once_or_parks_the_outlet(string broker, int seed) =>
        RunAsync(broker, seed, Tier.Size(usual: 2, soak: 10), Bug.None);

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData("kafka", Bug.IgnoresFailures), InlineData("kafka", Bug.ForgetsLastMessage), InlineData("pulsar", Bug.IgnoresGaps)]
    [InlineData("nats", Bug.IgnoresFailures), InlineData("nats", Bug.ForgetsLastMessage)]
    public async Task A_seeded_bug_is_found(string broker, Bug bug) => await Assert.ThrowsAsync<EqualException>(async () =>
    {
        for (var seed = 1; seed <= 20; seed++)
            await RunAsync(broker, seed, rounds: 10, bug);
    });

    private static async Task RunAsync(string kind, int seed, int rounds, Bug bug)
    {
        var random = new Random(seed);
        var tooLarge = Enumerable.Range(0, rounds / 2).Select(_ => 1 + random.Next(10 * rounds)).ToHashSet();
        var skipped = new HashSet<int>();
        await using var broker = await FaultyBroker.StartAsync(kind, seed);
        await using var book = new OutletBook(bug == Bug.None ? broker.Adapter : new BuggyBroker(broker.Adapter, bug),
            e => Brokers.Outgoing.Padded(e, e.Body is Noted noted && tooLarge.Contains(noted.Number) ? FaultyBroker.MaxMessageBytes : 0));
        await book.OpenAsync();
        for (var round = 0; round < rounds; round++)
        {
            var positions = await book.NoteManyAsync(1 + 10 * round, 10);
            if (random.Next(4) == 0)
                await book.RestartAsync();
            await Wait.UntilAsync(async () =>
            {
                await broker.TickAsync();
                foreach (var status in positions.DistinctBy(each => each.Partition).Select(book.StatusOf))
                    SkipIfParked(status);
                return positions.All(each => book.StatusOf(each).Checkpoint > each.Offset);
            }, "the outlet published a round");
            await book.ExpectAllOnceAsync(broker.ReadAsync, except: skipped);
        }
        Assert.Subset(skipped, tooLarge);

        void SkipIfParked(ProjectionStatus status)
        {
            if (status.State != ProjectionState.Parked)
                return;
            Assert.True(status.ParkedAt is not null, status.Error);
            var number = JsonSerializer.Deserialize<Noted>(status.ParkedAt.Data.Span, JsonSerializerOptions.Web)!.Number;
            Assert.True(tooLarge.Contains(number) || (kind == "pulsar" && status.Error!.Contains("stored later ones")), status.Error);
            skipped.Add(number);
            book.Projections.Skip(OutletBook.Reaction, status.ParkedAt.Position);
        }
    }

    private sealed class BuggyBroker(IBroker inner, Bug bug) : IBroker
    {
        public async ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default) =>
            new BuggyPublisher(await inner.ClaimAsync(producer, cancellationToken), bug);
    }

    /// <summary>It never passes on the gaps that its inner publisher has found.</summary>
    private sealed class BuggyPublisher(IPublisher inner, Bug bug) : IPublisher
    {
        public LastMessage? Last => bug == Bug.ForgetsLastMessage ? null : inner.Last;

        public async ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
        {
            try
            {
                await inner.PublishAsync(messages, cancellationToken);
            }
            catch (DaybookException error) when (bug == Bug.IgnoresFailures && error.Code == ErrorCode.Unavailable)
            {
            }
        }

        public ValueTask DisposeAsync() => inner.DisposeAsync();
    }
}
