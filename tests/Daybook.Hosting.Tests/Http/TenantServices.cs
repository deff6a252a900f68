using Daybook.Projections;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Mvc;

namespace Daybook.Hosting.Tests.Http;

// Services of an application that know nothing of tenants.

public sealed record Label(int Amount);

[Projection("labels")]
public sealed class Labels : IDocumentProjection<Label>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

    public Label? Apply(string key, Label? document, ProjectedEvent projected) => new(1);
}

/// <summary>A singleton.</summary>
public sealed class Pantry(IReadModel<Label> labels, IEventStore streams)
{
    public IAsyncEnumerable<string> Documents() => labels.QueryAsync().Select(pair => pair.Key);

    public IAsyncEnumerable<string> Streams() => streams.StreamsAsync("jar").Select(jar => jar.Stream.Value).Order();
}

public sealed record PantryArguments(IReadModel<Label> Labels);

public sealed class PantryController(Pantry pantry) : ControllerBase
{
    [HttpGet("controller")]
    public IAsyncEnumerable<string> Get() => pantry.Documents();
}

/// <summary>Where a login is required, admits the users who see exactly two jars.</summary>
internal sealed class HasTwoJars(IReadModel<Label> labels) : IAuthorizationHandler
{
    public async Task HandleAsync(AuthorizationHandlerContext context)
    {
        if (context.Requirements.OfType<DenyAnonymousAuthorizationRequirement>().Any()
            && context.User.Identity is { IsAuthenticated: true } && await labels.Query().CountAsync() != 2)
            context.Fail();
    }
}

internal sealed class WrappedLabels(IReadModel<Label> inner) : IReadModel<Label>
{
    public ValueTask<Label?> GetAsync(string key, CancellationToken cancellationToken = default) => inner.GetAsync(key, cancellationToken);

    public IAsyncEnumerable<KeyValuePair<string, Label>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        inner.QueryAsync(from, descending, limit, cancellationToken);
}

internal sealed class WrappedBook(IDaybook inner) : IDaybook
{
    public List<CommandId> Sent { get; } = [];

    public IEventStore Streams => inner.Streams;

    public ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull
    {
        Sent.Add(id);
        return inner.SendAsync(command, id, options, cancellationToken);
    }

    public ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) => inner.SendAsync(name, body, id, options, cancellationToken);

    public ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null, CancellationToken cancellationToken = default) =>
        inner.OutcomeOfAsync(id, aggregate, cancellationToken);

    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default) =>
        inner.PositionsOfAsync(accepted, cancellationToken);

    public ValueTask<Aggregate<TState>> ReadAsync<TState>(
        object key, StreamVersion? at = null, CancellationToken cancellationToken = default)
        where TState : class => inner.ReadAsync<TState>(key, at, cancellationToken);

    public ValueTask<JournalOffset> TruncateAsync(
        PartitionId partition, JournalOffset before, CancellationToken cancellationToken = default) =>
        inner.TruncateAsync(partition, before, cancellationToken);
}
