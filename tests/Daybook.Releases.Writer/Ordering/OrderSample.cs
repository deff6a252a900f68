using Daybook.Releases.Samples;

namespace Daybook.Releases.Ordering;

/// <summary>Sequence numbers of two owners, ranks, an ordered build and reaction, records as keys, and mutable states.</summary>
internal sealed class OrderSample(string folder) : Sample(folder)
{
    private const int Shelves = 5;

    public override IEnumerable<Step> Steps => Enumerable.Range(1, 20).Select(StepOf);

    public override Step Next => StepOf(9000);

    private string Picked => PathOf("picked.txt");

    public override object? GetService(Type serviceType) => serviceType == typeof(Pickers) ? new Pickers(() => Picked) : null;

    protected override DaybookBuilder Builder() =>
        base.Builder().AddHandlers(typeof(ShelfHandlers)).AddProjection<Trails, Trail>().AddReaction<Pickers>();

    protected override async Task WriteAsync()
    {
        foreach (var steps in Steps.Chunk(10))
            await RunAsync(steps);
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        for (var shelf = 0; shelf < Shelves; shelf++)
            yield return await book.StateAsync<Shelf>(SlotOf(shelf), show: state => state.Describe());
        await foreach (var transaction in book.Streams.ReadTransactionsAsync())
            yield return $"transaction: {string.Join(", ", transaction.Events.Select(e => $"{e.Recorded.Stream} {e.Deserialize()}"))}";
        await foreach (var line in book.DocumentsAsync<Trail>())
            yield return line;
        yield return $"picked: {string.Join(' ', await File.ReadAllLinesAsync(Picked))}";
    }

    private static Slot SlotOf(int number) => new("north", number % Shelves);

    private static Step StepOf(int number) => Step.Of(number, new Restock(SlotOf(number), SlotOf(number + 2), number));
}
