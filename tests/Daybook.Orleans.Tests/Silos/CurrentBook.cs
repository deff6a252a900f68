namespace Daybook.Orleans.Tests.Silos;

/// <summary>Lets clients continue with another book after a re-partitioning.</summary>
internal sealed class CurrentBook(Func<IDaybook> current) : IDaybook
{
    public IEventStore Streams => current().Streams;

    public ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull => current().SendAsync(command, id, options, cancellationToken);

    public ValueTask<Aggregate<TState>> ReadAsync<TState>(
        object key, StreamVersion? at = null, CancellationToken cancellationToken = default)
        where TState : class => current().ReadAsync<TState>(key, at, cancellationToken);

    public ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken = default) =>
        current().ReadTogetherAsync(aggregates, cancellationToken);

    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default) =>
        current().PositionsOfAsync(accepted, cancellationToken);

    public ValueTask<JournalOffset> TruncateAsync(
        PartitionId partition, JournalOffset before, CancellationToken cancellationToken = default) =>
        current().TruncateAsync(partition, before, cancellationToken);
}
