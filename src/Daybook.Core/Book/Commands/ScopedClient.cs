using Daybook.Core.Model;

namespace Daybook;

/// <summary>The calls of <see cref="IDaybook"/> in the scope of their caller. It translates between a tenant's names and ids and the stored
/// ones, which the client uses.</summary>
internal sealed class ScopedClient(BookClient client)
{
    private readonly AmbientTenant _ambient = client.Models.Ambient;

    public ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options, CancellationToken cancellationToken)
        where TCommand : notnull => client.Replies.NamesFor(options = CallerDefaults.Fill(options)) is { } names
        ? client.Replies.SendAsync(names, static sent => sent.self.DecideAsync(sent.command, sent.id, sent.options, sent.token),
            (self: this, command, id, options, token: cancellationToken), cancellationToken)
        : DecideAsync(command, id, options, cancellationToken);

    public ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options, CancellationToken cancellationToken) =>
        client.Replies.NamesFor(options = CallerDefaults.Fill(options)) is { } names
            ? client.Replies.SendAsync(names, static sent => sent.self.DecideAsync(sent.name, sent.body, sent.id, sent.options, sent.token),
                (self: this, name, body, id, options, token: cancellationToken), cancellationToken)
            : DecideAsync(name, body, id, options, cancellationToken);

    public async ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate, CancellationToken cancellationToken)
    {
        var scope = _ambient.DataScope;
        var stream = aggregate is { } first && !scope.IsNone ? scope.Qualify(first) : aggregate;
        return await client.OutcomeOfAsync(scope.Qualify(id), stream, cancellationToken).ConfigureAwait(false) is { } outcome
            ? scope.Local(outcome, id)
            : null;
    }

    public ValueTask<Aggregate<TState>> ReadAsync<TState>(object key, StreamVersion? at, CancellationToken cancellationToken)
        where TState : class => client.ReadAsync<TState>(key, at, cancellationToken, _ambient.DataScope);

    public ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken) =>
        client.Moments.ReadAsync(aggregates, cancellationToken, _ambient.DataScope);

    public ValueTask<TResult> QueryAsync<TResult>(object query, CancellationToken cancellationToken) =>
        client.Moments.QueryAsync<TResult>(query, _ambient.DataScope, cancellationToken);

    public ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsOfAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, DateTimeOffset time, CancellationToken cancellationToken) =>
        BookFeatures.Implementing<IAsOfReads>().ReadAsync(client, aggregates, time, _ambient.DataScope, cancellationToken);

    public ValueTask<JournalOffset> TruncateAsync(PartitionId partition, JournalOffset before, CancellationToken cancellationToken)
    {
        _ambient.RequireNone();
        return client.TruncateAsync(partition, before, cancellationToken);
    }

    private ValueTask<Outcome> DecideAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options, CancellationToken cancellationToken)
        where TCommand : notnull => _ambient.DataScope is { IsNone: false } scope
        ? LocalAsync(client.SendAsync(command, scope.Qualify(id), TenantBook.OptionsIn(scope, options), cancellationToken), scope, id)
        : client.SendAsync(command, id, options, cancellationToken);

    private ValueTask<Outcome> DecideAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options, CancellationToken cancellationToken) =>
        _ambient.DataScope is { IsNone: false } scope
            ? LocalAsync(
                client.SendAsync(name, body, scope.Qualify(id), TenantBook.OptionsIn(scope, options), cancellationToken), scope, id)
            : client.SendAsync(name, body, id, options, cancellationToken);

    private static async ValueTask<Outcome> LocalAsync(ValueTask<Outcome> sending, TenantScope scope, CommandId id) =>
        scope.Local(await sending.ConfigureAwait(false), id);
}
