using System.Security.Cryptography;
using System.Text;
using Daybook.Core.Model;
using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Copies;

/// <summary>Books in folders, with concurrent trades among a few desks. Many of them cross each other.</summary>
/// <param name="isStopped">Whether the time of day moves only with <see cref="Ahead"/>.</param>
internal sealed class TradingBooks(bool isStopped) : TimeProvider, IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly Random _random = new(1);
    private readonly DateTimeOffset _start = DateTimeOffset.UtcNow;

    public TimeSpan Ahead { get; set; } = TimeSpan.FromHours(-1);

    public string this[string name] => _folder[name];

    public override DateTimeOffset GetUtcNow() => (isStopped ? _start : base.GetUtcNow()) + Ahead;

    public void Dispose() => _folder.Dispose();

    public DaybookBuilder At(string name, int partitions) => new DaybookBuilder().UseEmbedded(_folder[name])
        .AddHandlers(typeof(Trading)).Configure(options => options.Partitions = partitions);

    public ValueTask<Book> OpenAsync(string name, int partitions) => At(name, partitions).OpenAsync(time: this);

    /// <summary>A book with trades.</summary>
    public async Task<Book> CreateAsync(string name, int partitions)
    {
        var book = await OpenAsync(name, partitions);
        await TradeAsync(book, rounds: 16);
        return book;
    }

    /// <summary>Some trades are rejected, and others leave their first desk, or all but one, unchanged.</summary>
    public Task TradeAsync(IDaybook book, int rounds = 8, int clients = 12) => Task.WhenAll(Enumerable.Range(0, clients).Select(async _ =>
    {
        var (random, desks) = (new Random(_random.Next()), "abcdefghijklmnopqrstuvwx".ToCharArray());
        for (var round = 0; round < rounds; round++)
        {
            random.Shuffle(desks);
            var trade = new Trade($"{desks[0]}", $"{desks[1]}", $"{desks[2]}", new string(random.GetItems(desks[..3], random.Next(5))));
            if (await book.SendAsync(trade, new CommandId(Guid.NewGuid())) is Outcome.Accepted accepted)
                await book.PositionsOfAsync(accepted);
        }
    }));

    /// <summary>The application's events by command, each with its command's id.</summary>
    public static ValueTask<List<string>> ReadAsync(Book book) => book.Streams.ReadTransactionsAsync().SelectMany(each => each.Events)
        .Select(e => e.Recorded).Where(e => e.Type == "trading.traded").Select(e => $"{e.Stream}#{e.Version} {e.Metadata.CommandId}")
        .ToListAsync();

    public static string HashOf(IEnumerable<string> events) =>
        Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', events))));

    public async Task ExportAndImportAsync(string from, string to, int partitions, params string[] filter)
    {
        string[][] commands =
        [
            ["export", "--book", _folder[from], "--to", _folder["file"], .. filter],
            ["import", "jsonl", "--from", _folder["file"], "--book", _folder[to], $"--partitions={partitions}"],
        ];
        foreach (var words in commands)
        {
            var (code, output) = await ToolAsync(words);
            Assert.True(code == 0, output);
        }
    }

    [EventType("trading.traded")]
    internal sealed record Traded(string Note);

    internal sealed record Trade(string First, string Second, string Third, string Turns);

    internal sealed record Desk(int Trades)
    {
        public static Desk Create(Traded e) => new(1);

        public Desk Apply(Traded e) => new(Trades + 1);
    }

    internal static class Trading
    {
        public static Decision Handle(Trade c, Desk? first, Desk? second, Desk? third) => c.Turns.Length == 0 ? Decision.Reject("empty")
            : c.Turns.Skip(1).Aggregate(Decision.On($"{c.Turns[0]}").Emit(new Traded($"{c}")),
                (decision, desk) => decision.On($"{desk}").Emit(new Traded($"{c}")));
    }
}
