using Daybook.Cli.Tests;
using Daybook.Core.Log;
using Daybook.Dashboard.Tests.Leaks;
using Daybook.Embedded;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Store;
using Daybook.Testing;

namespace Daybook.Dashboard.Tests.Costs;

/// <summary>A book in a folder whose reads are counted. It restarts before each operation, so that no cache hides a read.</summary>
internal sealed class SizedBook : IAsyncDisposable
{
    private static readonly TimeSpan s_limit = 5 * Wait.Limit;

    private readonly TemporaryFolder _folder = new();
    private readonly ReadCounter _reads = new();
    private RunningShop? _shop;
    private string _current = "book";

    public RunningShop Shop => _shop!;

    public Book Book => IBookHost.Of(Shop.Book)!.Local!;

    public BookAdmin Admin => new(Book);

    /// <summary>The values of placeholders in command lines. Any other placeholder stands for a path.</summary>
    public Dictionary<string, string> Values { get; } = new() { ["app"] = typeof(Stock).Assembly.Location };

    public string PathOf(string name) => _folder[name];

    public async Task<ReadCount> MeasureAsync(CostCase operation)
    {
        await CloseAsync();
        _current = operation.IsOnCopy ? "copy" : "book";
        if (operation.IsOnCopy)
            TemporaryFolder.Replace(PathOf("copy"), PathOf("book"));
        if (!operation.IsClosed)
            await StartAsync();
        await operation.Prepare(this).WaitAsync(s_limit);
        _reads.Reset();
        await operation.Run(this).WaitAsync(s_limit);
        if (_shop is not null && !operation.IsOnCopy)
            await Book.JobsSettledAsync(); // what it leaves to the background counts too
        Assert.False(operation.IsClosed && _reads.Count == default, "It has opened its stores in a way that is not counted.");
        return _reads.Count;
    }

    public async Task StartAsync(Action<DaybookBuilder>? configure = null)
    {
        _shop = await RunningShop.StartWithOperatorAsync(configure, partitions: 2, Register).WaitAsync(s_limit);
        await SettleAsync();
    }

    public async Task SettleAsync()
    {
        await Book.WaitUntilSettledAsync(s_limit);
        await Book.JobsSettledAsync();
    }

    /// <summary>Runs the tool on the node, or on the folder if the book is closed.</summary>
    public async Task RunToolAsync(string line, int highestCode)
    {
        StoredBook.Decorator.Value = _reads.Wrap;
        var words = line.Split(' ').Select(word => word is ['{', .. var name, '}'] ? Values.GetValueOrDefault(name, PathOf(name)) : word);
        string[] place = line.Contains("--book", StringComparison.Ordinal) ? []
            : _shop is null ? ["--book", PathOf(_current)]
            : ["--book", $"{_shop.Address}", "--token", "ada"];
        var (code, output) = await InProcessTool.ToolAsync([.. words, .. place]);
        Assert.True(code <= highestCode, $"Exit code {code}: {output[Math.Max(0, output.Length - 500)..]}");
    }

    public async ValueTask DisposeAsync()
    {
        await CloseAsync();
        _folder.Dispose();
    }

    private async Task CloseAsync()
    {
        if (Interlocked.Exchange(ref _shop, null) is { } shop)
            await shop.DisposeAsync().AsTask().WaitAsync(s_limit);
    }

    /// <summary>Its limits are small, so that both sizes of the book are beyond what an owner replays or keeps in memory.</summary>
    private void Register(DaybookBuilder book)
    {
        var folder = PathOf(_current);
        book.UseEmbedded(folder)
            .UseLedgers(async token =>
                new CountedLedgers(await EmbeddedLedgerStore.OpenAsync(Path.Combine(folder, "ledgers"), cancellationToken: token), _reads))
            .UseCoordinator(async token => new CountedRecords(
                await LocalCoordinator.OpenAsync(Path.Combine(folder, "coordination"), cancellationToken: token), _reads))
            .AddHandlers(typeof(MarkedHandlers)).AddEvent<Touched>().AddEvent<Copied>().AddTimers().AddReaction<BookContent.Picky>()
            .AddReadModel<Stock>()
            .Configure(options => (options.CommandWindow, options.RecoveryPointEvery, options.LedgerBytes) = (1000, 1000, 1 << 20));
    }
}
