using System.Text;
using Daybook.Memory;
using Daybook.Messaging.Tests.Brokers;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;

namespace Daybook.Messaging.Tests;

[EventType("noted.v1")]
public sealed record Noted(int Number);

/// <summary>A book with one outlet, which is closed and opened again on the same journals.</summary>
internal sealed class OutletBook(IBroker broker, Func<ProjectedEvent, Message?>? select = null, int partitions = OutletBook.Partitions)
    : IAsyncDisposable
{
    internal const string Outlet = "notes";
    internal const string Reaction = "reaction:" + Outlet;
    internal const int Partitions = 2;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly List<(Position Position, int Number)> _written = [];
    private Book? _book;

    internal Book Book => _book!;

    internal IProjections Projections => _book!.Projections;

    internal ProjectionStatus StatusOf(Position position) =>
        Projections.Status.Single(s => s.Projection.Name == Reaction && s.Partition == position.Partition);

    /// <summary>Opens the book, closing it first if it is open. The progress of the outlet is lost: it begins with the first
    /// event.</summary>
    internal async Task OpenAsync(TimeProvider? time = null)
    {
        await DisposeAsync();
        foreach (var key in await _coordinator.ListAsync("reactions"))
            await _coordinator.DeleteAsync(key, (await _coordinator.ReadAsync(key))!.Version);
        await RestartAsync(time);
    }

    /// <summary>Closes and opens the book. The outlet keeps its progress.</summary>
    internal async Task RestartAsync(TimeProvider? time = null)
    {
        await DisposeAsync();
        _book = await new DaybookBuilder()
            .UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator)).UseProjectionSink(_ => new(new MemoryProjections()))
            .Configure(o => o.Partitions = partitions).ConfigureProjections(o => o with { MaxRetryDelay = o.FirstRetryDelay })
            .AddEvent<Noted>()
            .AddOutlet(Outlet, broker, select, ReactionStart.Beginning)
            .OpenAsync(time: time);
    }

    /// <summary>Appends an event with each of the numbers to the stream of a name, as one record.</summary>
    internal async Task<Position> NoteAsync(string stream, params int[] numbers)
    {
        var events = numbers.Select(n => new EventData("noted.v1", Encoding.UTF8.GetBytes($$"""{"number":{{n}}}"""))).ToArray();
        var outcome = await _book!.Streams.AppendAsync(new StreamId(stream), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
        var position = Assert.IsType<Outcome.Accepted>(outcome).Position;
        lock (_written)
            _written.AddRange(numbers.Select(n => (position, n)));
        return position;
    }

    /// <summary>Appends events to several streams, so that each partition has some.</summary>
    internal async Task<IReadOnlyList<Position>> NoteManyAsync(int first, int count) =>
        await Task.WhenAll(Enumerable.Range(first, count).Select(n => NoteAsync($"note/{n % 7}", n, -n)));

    internal async Task PublishedAsync(params IEnumerable<Position> positions)
    {
        foreach (var position in positions)
            await Projections.WaitForAsync(Reaction, position, new CancellationTokenSource(s_limit).Token);
    }

    internal async Task<ProjectionStatus> ParkedAsync(Position position)
    {
        await Wait.UntilAsync(() => StatusOf(position) is var status
            && (status.State == ProjectionState.Parked || status.Checkpoint > position.Offset), "the outlet parked");
        Assert.Equal(ProjectionState.Parked, StatusOf(position).State);
        return StatusOf(position);
    }

    /// <summary>Checks that the log of each partition has exactly the events of the journal, in its order.</summary>
    internal async Task ExpectAllOnceAsync(Func<int, Task<IReadOnlyList<Received>>> log, IEnumerable<int>? except = null)
    {
        for (var partition = 0; partition < partitions; partition++)
        {
            var expected = _written.Where(w => w.Position.Partition.Value == partition).OrderBy(w => w.Position.Offset)
                .Select(w => w.Number).Where(number => except?.Contains(number) != true);
            Assert.Equal(expected, (await log(partition)).Select(m => m.Number));
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_book is not null)
            await _book.DisposeAsync();
    }
}
