using System.Net.Sockets;
using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Reactions;

/// <summary>A service of a scoped reaction connects to its server when it is created.</summary>
public sealed class ScopedCreationTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Failure_to_create_it_is_retried_if_it_is_an_outage(bool isOutage)
    {
        var server = new Server();
        await using var services = new ServiceCollection().AddScoped(_ => server.Connect()).BuildServiceProvider();
        await using var book = await new DaybookBuilder().UseMemory().AddEvent<Rung>().AddReaction<Bell>(ServiceLifetime.Scoped)
            .OpenAsync(services);
        server.NextError = isOutage ? new SocketException() : new FormatException();

        await book.Streams.AppendAsync(
            new StreamId("bell/a"), ExpectedVersion.Any, new[] { new EventData("tests.rung", "{}"u8.ToArray()) }, Books.NewId());

        await Wait.UntilAsync(
            () => server.HasRung || book.Projections.Status.Any(status => status.State == ProjectionState.Parked), "it has rung or parked");
        Assert.Equal(isOutage, server.HasRung);
    }

    [EventType("tests.rung", ChangesState = false)]
    private sealed record Rung;

    private sealed class Server
    {
        public Exception? NextError { get; set; }

        public bool HasRung { get; set; }

        public Server Connect()
        {
            (var error, NextError) = (NextError, null);
            return error is null ? this : throw error;
        }
    }

    [Reaction("bell")]
    private sealed class Bell(Server server) : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Rung;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
        {
            server.HasRung = true;
            return default;
        }
    }
}
