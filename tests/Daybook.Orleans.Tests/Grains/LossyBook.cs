using Daybook.Scheduling;

namespace Daybook.Orleans.Tests.Grains;

/// <summary>A book whose appends wait at a gate, and whose first answers to them are lost.</summary>
internal sealed class LossyBook(IDaybook book) : IDaybook, IEventStore
{
    private int _appends;
    private CommandId _last;

    /// <summary>How many answers are lost.</summary>
    public int Lost { get; set; }

    /// <summary>Refuses what is sent after the first loss.</summary>
    public bool RefusesAfterLoss { get; init; }

    /// <summary>Takes a resend for a new command, as a partition does that has forgotten the first.</summary>
    public bool Forgets { get; set; }

    public Signal? Gate { get; init; }

    public Func<bool> IsOpen { get; set; } = () => true;

    public IEventStore Streams => this;

    public void LoseNext(int answers) => Lost = _appends + answers;

    public async ValueTask<Outcome> AppendAsync(
        StreamId stream, ExpectedVersion expected, ReadOnlyMemory<EventData> events, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        if (Gate is not null)
            await Gate.WaitForAsync(IsOpen, cancellationToken);
        if (Interlocked.Increment(ref _appends) > 1 && RefusesAfterLoss)
            throw new DaybookException(ErrorCode.NotOwner, "Refused.");
        (var known, _last) = (Forgets && id == _last ? new CommandId(Guid.NewGuid()) : id, id);
        var outcome = await book.Streams.AppendAsync(stream, expected, events, known, options, cancellationToken);
        return _appends > Lost ? outcome : new Outcome.InDoubt(id, "The answer was lost.");
    }

    public IAsyncEnumerable<RecordedEvent> ReadAsync(
        StreamId stream, StreamVersion? from = null, ReadDirection direction = ReadDirection.Forwards,
        CancellationToken cancellationToken = default) =>
        book.Streams.ReadAsync(stream, from, direction, cancellationToken);

    public IAsyncEnumerable<BookEvent> ReadAllAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) =>
        book.Streams.ReadAllAsync(from, filter, cancellationToken);

    public IAsyncEnumerable<BookEvent> SubscribeAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) =>
        book.Streams.SubscribeAsync(from, filter, cancellationToken);

    public IAsyncEnumerable<DeliveredEvent> SubscribeAsync(
        string name, EventFilter? filter = null, BookPosition? from = null, CancellationToken cancellationToken = default) =>
        book.Streams.SubscribeAsync(name, filter, from, cancellationToken);

    public ValueTask<IReadOnlyList<ParkedEvent>> ParkedAsync(string name, CancellationToken cancellationToken = default) =>
        book.Streams.ParkedAsync(name, cancellationToken);

    public ValueTask ReplayAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        book.Streams.ReplayAsync(parked, cancellationToken);

    public ValueTask DropAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        book.Streams.DropAsync(parked, cancellationToken);

    public IAsyncEnumerable<StreamSummary> StreamsAsync(string category, CancellationToken cancellationToken = default) =>
        book.Streams.StreamsAsync(category, cancellationToken);

    public ValueTask<BookPosition> HeadAsync(CancellationToken cancellationToken = default) => book.Streams.HeadAsync(cancellationToken);

    public ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default)
        where TCommand : notnull => book.SendAsync(command, id, options, cancellationToken);

    public ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        book.SendAsync(name, body, id, options, cancellationToken);

    public ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null, CancellationToken cancellationToken = default) =>
        book.OutcomeOfAsync(id, aggregate, cancellationToken);

    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default) =>
        book.PositionsOfAsync(accepted, cancellationToken);

    public ValueTask<Aggregate<TState>> ReadAsync<TState>(object key, StreamVersion? at = null,
        CancellationToken cancellationToken = default)
        where TState : class => book.ReadAsync<TState>(key, at, cancellationToken);

    public ValueTask<JournalOffset> TruncateAsync(PartitionId partition, JournalOffset before,
        CancellationToken cancellationToken = default) =>
        book.TruncateAsync(partition, before, cancellationToken);
}
