using System.Text.Json;
using Daybook.Messaging;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>A broker with one log for all partitions. It keeps repeated messages.</summary>
internal sealed class Belfry : IBroker, IPublisher
{
    /// <summary>What it has got in the simulation that runs on this thread.</summary>
    [field: ThreadStatic]
    public static List<Rang>? Published { get; set; }

    public LastMessage? Last => null;

    public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default) => new(this);

    public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
    {
        Published!.AddRange(messages.Select(each => JsonSerializer.Deserialize<Rang>(each.Recorded.Data.Span, JsonSerializerOptions.Web)!));
        return default;
    }

    public ValueTask DisposeAsync() => default;
}
