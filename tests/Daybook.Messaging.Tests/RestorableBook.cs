using System.Text;
using Daybook.Embedded;
using Daybook.Projections;

namespace Daybook.Messaging.Tests;

/// <summary>A book with one partition and an outlet, in a folder that is restored in place, as from a snapshot of its disk.</summary>
internal sealed class RestorableBook(IBroker broker) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private Dictionary<string, byte[]> _snapshot = [];

    /// <summary>Where the outlet publishes when the book is next opened.</summary>
    internal IBroker Broker { get; set; } = broker;

    internal static ProjectionStatus StatusOf(Book book) => book.Projections.Status.Single(s => s.Projection.Name == OutletBook.Reaction);

    internal static async Task<Position> NoteAsync(IDaybook book, int number)
    {
        EventData[] events = [new("noted.v1", Encoding.UTF8.GetBytes($$"""{"number":{{number}}}"""))];
        var outcome = await book.Streams.AppendAsync(new StreamId("note/a"), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
        return Assert.IsType<Outcome.Accepted>(outcome).Position;
    }

    /// <summary>Waits until the outlet has halted or caught up.</summary>
    internal static async Task<ProjectionStatus> RestAsync(Book book)
    {
        await Wait.UntilAsync(() => StatusOf(book) is { State: ProjectionState.Parked or ProjectionState.Stopped }
            or { State: ProjectionState.Running, Lag: 0 }, "the outlet came to rest");
        return StatusOf(book);
    }

    internal ValueTask<Book> OpenAsync() => new DaybookBuilder().UseEmbedded(_folder.Path).Configure(o => o.Partitions = 1)
        .ConfigureProjections(o => o with { BatchRecords = 2, MaxRetryDelay = o.FirstRetryDelay })
        .AddEvent<Noted>().AddOutlet(OutletBook.Outlet, Broker).OpenAsync();

    /// <summary>Opens the book, publishes a record for each number, and closes it.</summary>
    internal async Task RunAsync(params int[] numbers)
    {
        await using var book = await OpenAsync();
        foreach (var number in numbers)
            await book.Projections.WaitForAsync(OutletBook.Reaction, await NoteAsync(book, number));
    }

    internal void TakeSnapshot() => _snapshot = Files().ToDictionary(file => file, File.ReadAllBytes);

    internal void Restore()
    {
        foreach (var file in Files().Except(_snapshot.Keys))
            File.Delete(file);
        foreach (var (file, bytes) in _snapshot)
            File.WriteAllBytes(file, bytes);
    }

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return default;
    }

    private string[] Files() => Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories);
}
