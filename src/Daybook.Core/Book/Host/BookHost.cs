using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook;

/// <summary>
/// The <see cref="IDaybook"/> that a container injects. It exists before the book does, so each call first waits for
/// <see cref="ConnectedAsync"/>.
/// </summary>
internal abstract partial class BookHost : IDaybook, IBookHost
{
    private volatile BookClient? _client;

    public abstract DaybookBuilder Builder { get; }

    public abstract Book? Local { get; }

    public abstract IPartitionNetwork? Network { get; }

    public abstract ReadModels ReadModels { get; }

    public abstract ReservedKeys Reserved { get; }

    public abstract AmbientTenant Ambient { get; }

    public virtual ISupervisedSink? Builds => ReadModels.Builds;

    public IEventStore Streams => field ??= new AmbientStreams(this);

    public IEventStore AllStreams => field ??= new DeferredStreams(this);

    /// <summary>Null while calls have to wait.</summary>
    protected BookClient? Client { get => _client; set => _client = value; }

    /// <summary>A supervisor for short jobs that end by themselves.</summary>
    public abstract JobSupervisor NewJobs();

    public abstract ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken);

    public ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull => _client is { } client
        ? client.Scoped.SendAsync(command, id, options, cancellationToken)
        : SendWhenConnectedAsync(command, id, options, cancellationToken);

    public async ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        await (_client ?? await ConnectedAsync(cancellationToken).ConfigureAwait(false))
            .Scoped.SendAsync(name, body, id, options, cancellationToken).ConfigureAwait(false);

    public ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null, CancellationToken cancellationToken = default) =>
        CallAsync(client => client.Scoped.OutcomeOfAsync(id, aggregate, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default) =>
        CallAsync(client => client.PositionsOfAsync(accepted, cancellationToken), cancellationToken);

    public ValueTask<Aggregate<TState>> ReadAsync<TState>(
        object key, StreamVersion? at = null, CancellationToken cancellationToken = default)
        where TState : class => CallAsync(client => client.Scoped.ReadAsync<TState>(key, at, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken = default) =>
        CallAsync(client => client.Scoped.ReadTogetherAsync(aggregates, cancellationToken), cancellationToken);

    public ValueTask<TResult> QueryAsync<TResult>(object query, CancellationToken cancellationToken = default) =>
        CallAsync(client => client.Scoped.QueryAsync<TResult>(query, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsOfAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, DateTimeOffset time, CancellationToken cancellationToken = default) =>
        CallAsync(client => client.Scoped.ReadTogetherAsOfAsync(aggregates, time, cancellationToken), cancellationToken);

    public ValueTask<JournalOffset> TruncateAsync(
        PartitionId partition, JournalOffset before, CancellationToken cancellationToken = default) =>
        CallAsync(client => client.Scoped.TruncateAsync(partition, before, cancellationToken), cancellationToken);

    // A separate method, so that only commands that wait allocate the closure.
    private ValueTask<Outcome> SendWhenConnectedAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options, CancellationToken cancellationToken)
        where TCommand : notnull =>
        CallAsync(client => client.Scoped.SendAsync(command, id, options, cancellationToken), cancellationToken);

    private async ValueTask<T> CallAsync<T>(Func<BookClient, ValueTask<T>> call, CancellationToken cancellationToken) =>
        await call(await ConnectedAsync(cancellationToken).ConfigureAwait(false)).ConfigureAwait(false);
}
