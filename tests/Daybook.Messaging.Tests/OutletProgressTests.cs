using Daybook.Memory;
using Daybook.Projections.Memory;

namespace Daybook.Messaging.Tests;

/// <summary>Where an outlet continues.</summary>
public sealed class OutletProgressTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly LossyBroker _broker = new();
    private readonly LogLines _log = new();

    [Fact]
    public async Task Events_that_were_pending_at_a_stop_are_published_without_a_sink()
    {
        await using (var book = await OpenAsync())
        {
            await PublishAsync(book, 1);
            _broker.IsDown = true;
            await NoteAsync(book, 2, 3);
        }
        _broker.IsDown = false;
        await using var next = await OpenAsync();
        await PublishAsync(next, 4);
        Assert.Equal([1, 2, 3, 4], _broker.Numbers);
        Assert.Equal(0, Logged("The broker has"));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(3, true)]
    [InlineData(3, false)]
    public async Task Messages_that_the_broker_has_lost_are_published_again(int lost, bool restarts)
    {
        var book = await OpenAsync();
        await PublishAsync(book, 1, 2);
        await PublishAsync(book, 3, 4);
        _broker.Lose(lost);
        if (restarts)
        {
            await book.DisposeAsync();
            book = await OpenAsync();
        }
        await using (book)
            await PublishAsync(book, 5);
        Assert.Equal([1, 2, 3, 4, 5], _broker.Numbers);
        Assert.Equal(1, Logged("has lost messages"));
    }

    [Fact]
    public async Task Loss_is_made_up_for_where_only_the_sink_knew_of_the_messages()
    {
        var sink = new MemoryProjections();
        await using (var book = await OpenAsync(sink))
            await PublishAsync(book, 1);
        var before = (await _coordinator.ReadAsync("reactions/notes.0"))!;
        await using (var book = await OpenAsync(sink))
            await PublishAsync(book, 2, 3);
        await _coordinator.UpdateAsync(before.Key, before.Value, (await _coordinator.ReadAsync(before.Key))!.Version);
        _broker.Lose(2);

        await using var next = await OpenAsync(sink);
        await PublishAsync(next, 4);
        Assert.Equal([1, 2, 3, 4], _broker.Numbers);
    }

    [Fact]
    public async Task Messages_that_have_all_expired_are_not_published_again()
    {
        await using (var book = await OpenAsync())
            await PublishAsync(book, 1, 2);
        _broker.Lose(2);
        await using var next = await OpenAsync();
        await PublishAsync(next, 3);
        Assert.Equal([3], _broker.Numbers);
        Assert.Equal(1, Logged("has no message"));
    }

    private int Logged(string text) => _log.Lines.Count(line => line.Contains(text, StringComparison.Ordinal));

    private ValueTask<Book> OpenAsync(MemoryProjections? sink = null) => new DaybookBuilder()
        .UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator)).UseProjectionSink(_ => new(sink ?? new MemoryProjections()))
        .Configure(o => o.Partitions = 1).AddEvent<Noted>().AddOutlet("notes", _broker).OpenAsync(null, null, _log);

    private static async Task PublishAsync(Book book, params int[] numbers) =>
        await book.Projections.WaitForAsync("reaction:notes", await NoteAsync(book, numbers));

    /// <summary>Appends one record, with an event for each number.</summary>
    private static async Task<Position> NoteAsync(Book book, params int[] numbers) =>
        Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(new StreamId("note/1"), ExpectedVersion.Any,
            Array.ConvertAll(numbers, n => new EventData("noted.v1", System.Text.Encoding.UTF8.GetBytes($$"""{"number":{{n}}}"""))),
            new CommandId(Guid.NewGuid()))).Position;

    /// <summary>As with NATS, a publisher fails once the log is not as it left it.</summary>
    private sealed class LossyBroker : IBroker, IPublisher
    {
        private readonly List<OutgoingMessage> _messages = [];
        private Producer? _producer;

        public bool IsDown { get; set; }

        /// <summary>All events are in one stream, and numbered like their versions.</summary>
        public IEnumerable<long> Numbers => _messages.Select(message => message.Recorded.Version.Value);

        public LastMessage? Last { get; private set; }

        public void Lose(int count)
        {
            _messages.RemoveRange(_messages.Count - count, count);
            _producer = null;
        }

        public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken = default)
        {
            _producer = producer;
            Last = _messages is [.., var last]
                ? LastMessage.Read("the list", name => last.Headers.FirstOrDefault(header => header.Key == name).Value)
                : null;
            return new(this);
        }

        public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken = default)
        {
            if (IsDown || _producer is null)
                throw new DaybookException(ErrorCode.Unavailable, "The broker does not answer.");
            _messages.AddRange(messages);
            return default;
        }

        public ValueTask DisposeAsync() => default;
    }
}
