using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Projections;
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

    [Fact]
    public async Task Event_that_cannot_be_mapped_does_not_repeat_the_published_ones_of_its_batch()
    {
        await using var book = new OutletBook(_broker, e => e.Body is Noted { Number: 3 } ? throw new FormatException() : Message.Of(e), 1);
        await book.OpenAsync();
        await book.NoteAsync("note/a", 1);
        await book.NoteAsync("note/a", 2);
        var poison = await book.NoteAsync("note/a", 3);
        await book.ParkedAsync(poison);

        await book.OpenAsync();
        await book.ParkedAsync(poison);

        Assert.Equal([1, 2], _broker.Numbers);
    }

    [Fact]
    public async Task Owner_whose_successor_has_published_stops_instead_of_reporting_a_restore()
    {
        await using var book = await OpenAsync();
        await PublishAsync(book, 1);
        var stored = (await _coordinator.ReadAsync("journals/0"))!;
        var manifest = JsonNode.Parse(stored.Value.Span)!;
        manifest["epoch"] = 2;
        await _coordinator.UpdateAsync(stored.Key, JsonSerializer.SerializeToUtf8Bytes(manifest), stored.Version);
        await _broker.PublishAsync([Brokers.Outgoing.Message(_broker.Producer!.Book, epoch: 2, offset: 50)]);
        _broker.Lose(0);

        await NoteAsync(book, 2);

        await Wait.UntilAsync(() => RestorableBook.StatusOf(book).State is ProjectionState.Stopped or ProjectionState.Parked, "it halted");
        Assert.Equal(ErrorCode.StaleEpoch, RestorableBook.StatusOf(book).Code);
    }

    [Fact]
    public async Task F4_batch_whose_lease_lapses_while_it_is_prepared_waits_for_the_lease()
    {
        var records = new DoubtfulCoordinator();
        var hasLapsed = false;
        await using var book = await new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(records))
            .UseProjectionSink(_ => new(new MemoryProjections())).Configure(o => o.Partitions = 1).AddEvent<Noted>()
            .AddOutlet("notes", _broker, Lapse).OpenAsync();

        var noting = NoteAsync(book, 1);
        await Wait.UntilAsync(() => records.Doubts > 5 || _broker.Numbers.Any(), "the outlet had asked for its lease several times");

        Assert.Empty(_broker.Numbers);
        records.IsSure = true;
        await book.Projections.WaitForAsync("reaction:notes", await noting);
        Assert.Equal([1], _broker.Numbers);

        Message? Lapse(ProjectedEvent projected)
        {
            if (!Interlocked.Exchange(ref hasLapsed, true))
                records.IsSure = false;
            return Message.Of(projected);
        }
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
}
