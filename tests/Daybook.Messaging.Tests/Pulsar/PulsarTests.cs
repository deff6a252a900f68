using System.Buffers;
using Daybook.Messaging.Pulsar;
using Daybook.Messaging.Tests.Brokers;
using DotPulsar;
using DotPulsar.Extensions;

namespace Daybook.Messaging.Tests.Pulsar;

public sealed class PulsarTests(FakePulsar pulsar) : BrokerTests, IClassFixture<FakePulsar>
{
    protected override byte[] TooLarge => new byte[6 * 1024 * 1024];

    protected override Task<IBroker> BrokerAsync(string place) =>
        Task.FromResult<IBroker>(
            new PulsarBroker(pulsar.Url, $"persistent://public/default/{place}") { Timeout = TimeoutAt(place) });

    protected override async Task<IReadOnlyList<Received>> ReadAsync(string place, int partition)
    {
        await using var client = PulsarClient.Builder().ServiceUrl(pulsar.Url).RetryInterval(TimeSpan.FromMilliseconds(10)).Build();
        await using var reader = client.NewReader().Topic($"persistent://public/default/{place}-partition-{partition}")
            .StartMessageId(MessageId.Earliest).Create();
        var end = (await reader.GetLastMessageIds()).Single();
        var received = new List<Received>();
        while (received.Count <= (long)end.EntryId)
        {
            var message = await reader.Receive();
            received.Add(new Received(message.Properties, message.Data.ToArray()));
        }
        return received;
    }

    protected override async Task WithoutBrokerAsync(Func<Task> meanwhile)
    {
        pulsar.Down();
        await meanwhile();
        pulsar.Up();
    }
}
