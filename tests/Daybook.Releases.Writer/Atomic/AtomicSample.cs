using Daybook.Releases.Accounts;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Atomic;

/// <summary>
/// An atomic projection with its stored position, which is behind the book by a few transfers. A reader of transactions has stored its
/// checkpoint after each transaction.
/// </summary>
internal sealed class AtomicSample(string folder) : Sample(folder)
{
    /// <summary>How many transfers were made while the projection was not registered.</summary>
    public const int Unprojected = 4;

    private bool _projects = true;

    public Funds Funds { get; } = new();

    /// <summary>The command of each transaction with the text of the checkpoint after it, in the order of delivery.</summary>
    public IReadOnlyList<(Guid Command, string Position)> Checkpoints =>
        [.. File.ReadLines(CheckpointsFile).Select(line => line.Split(' ')).Select(words => (Guid.Parse(words[0]), words[1]))];

    public override IEnumerable<Step> Steps => [.. Opening, .. Enumerable.Range(0, 16).Select(Movement)];

    public override Step Next => Step.Of(9000, new Transfer("a0", "a1", 0.01m));

    private static IReadOnlyList<string> Keys => InDoubtSample.Keys;

    private static IEnumerable<Step> Opening =>
        Keys.SelectMany((key, i) => new[] { Step.Of(10 + i, new Open(key)), Step.Of(20 + i, new Deposit(key, 1000)) });

    private string CheckpointsFile => PathOf("checkpoints.txt");

    public override object? GetService(Type serviceType) => serviceType == typeof(Funds) ? Funds : null;

    protected override DaybookBuilder Builder()
    {
        var builder = base.Builder().AddHandlers(typeof(AccountHandlers));
        return _projects ? builder.AddProjection<Funds, Fund>() : builder;
    }

    protected override async Task WriteAsync()
    {
        await RunAsync(Steps.SkipLast(Unprojected));
        _projects = false;
        await RunAsync(Steps.TakeLast(Unprojected));
        await using (var book = await OpenAsync())
        {
            var lines = book.Streams.ReadTransactionsAsync().Select(each => $"{each.CommandId.Value} {each.Checkpoint}");
            await File.WriteAllLinesAsync(CheckpointsFile, await lines.ToListAsync());
        }
        _projects = true;
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in Keys)
            yield return await book.StateAsync<Account>(key);
        await foreach (var line in book.DocumentsAsync<Fund>())
            yield return line;
    }

    private static Step Movement(int n) => Step.Of(100 + n, new Transfer(Keys[n % 4], Keys[(n + 1 + n / 4 % 3) % 4], n + 1));
}
