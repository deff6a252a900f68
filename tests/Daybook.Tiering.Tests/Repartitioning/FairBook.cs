using System.Text;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Embedded;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>Books of a fair in a folder that is deleted, and what was done in them.</summary>
internal sealed class FairBook(int seed = 1) : IDisposable
{
    private const int Names = 12;

    private readonly TemporaryFolder _folder = new();
    private readonly Random _random = new(seed);
    private readonly List<(CommandId Id, object Command, StreamId First, Outcome Outcome)> _sent = [];

    public string this[string name] => _folder[name];

    public void Dispose() => _folder.Dispose();

    public DaybookBuilder Open(string name, int partitions) => new DaybookBuilder()
        .UseEmbedded(_folder[name], new() { SegmentBytes = 4 << 20, MaxEntryBytes = 1 << 20 }).AddHandlers(typeof(FairHandlers)).AddTimers()
        .AddProjection<Turnovers, Turnover>()
        .Configure(o => (o.Partitions, o.LedgerBytes, o.MaxRecordBytes, o.RecoveryPointEvery, o.SnapshotEvery,
            o.CommandWindow) = (partitions, 1 << 20, 1 << 16, 1000, 7, 2000));

    /// <summary>Sends some commands at the same time, many of which meet in one aggregate.</summary>
    public async Task TradeAsync(Book book, int commands)
    {
        for (var left = commands; left > 0; left -= 20)
            _sent.AddRange(await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => SendAsync(book, Next(), new CommandId(Guid.NewGuid())))));
    }

    /// <summary>Everything that can be read of a book, in words.</summary>
    public static async Task<IReadOnlyList<string>> ReadAsync(Book book)
    {
        var found = new List<string>();
        foreach (var category in new[] { "guest", "purse", "stall", "visitor" })
        {
            await foreach (var stream in book.Streams.StreamsAsync(category).OrderBy(stream => stream.Stream.Value, StringComparer.Ordinal))
            {
                await foreach (var recorded in book.Streams.ReadAsync(stream.Stream))
                    found.Add($"{recorded.Stream} {recorded.Version} {recorded.Type} {Encoding.UTF8.GetString(recorded.Data.Span)} "
                        + $"{JsonSerializer.Serialize(recorded.Metadata)} {string.Join(',', recorded.Tags ?? [])}");
            }
        }
        for (var i = 0; i < Names; i++)
            found.AddRange($"{await book.ReadAsync<Purse>($"{i}")}", $"{await book.ReadAsync<Guest>($"{i}")}",
                $"{await book.ReadAsync<Stall>($"{i}")}", $"{await book.ReadAsync<Visitor>($"{i}")}");
        return found;
    }

    /// <summary>The read model and the pending timers, once they have everything.</summary>
    public static async Task<IReadOnlyList<string>> ReadModelsAsync(Book book)
    {
        foreach (var partition in book.Partitions)
        {
            foreach (var name in new[] { "turnovers", TimerTable.Name })
            {
                if (partition.Head is { Value: > 0 } head)
                    await book.Projections.WaitForAsync(name, new Position(partition.Partition, head.Plus(-1)));
            }
        }
        var timers = book.ReadModels.Opened().Sink.ReadModel(new TimerTable()).QueryAsync()
            .Select(row => $"{(row.Key[0] == 'q' ? row.Key[7..] : row.Key)} {row.Value with { Command = null }}")
            .Order(StringComparer.Ordinal);
        return [.. await book.ReadModel<Turnover>().QueryAsync().Select(found => $"{found}").ToListAsync(), .. await timers.ToListAsync()];
    }

    /// <summary>Waits until all timers that were due have sent their commands. A repartitioning copies the record of an end.</summary>
    public async Task SettleAsync(Book book)
    {
        var due = _sent.Count(sent => sent is { Command: Lend { IsDue: true }, Outcome: Outcome.Accepted });
        var filter = new EventFilter { Types = ["daybook.timers-ended.v1"] };
        await Wait.UntilAsync(
            async () => await book.Streams.ReadAllAsync(filter: filter)
                .SelectMany(ended => ((TimersEnded)ended.Deserialize()).Timers.ToList())
                .Distinct().CountAsync() >= due,
            "the timers have ended");
    }

    /// <summary>Sends all commands again: each has the outcome that it had.</summary>
    public async Task RepeatAsync(Book book)
    {
        foreach (var (id, command, first, outcome) in _sent)
        {
            var again = await SendAsync(book, command, id);
            Assert.Equal(Describe(outcome), Describe(again.Outcome));
            Assert.Equal(Describe(outcome), Describe((await book.OutcomeOfAsync(id, first))!));
            Assert.Equal(Describe(outcome), Describe((await book.OutcomeOfAsync(id))!));
            if (again.Outcome is Outcome.Accepted accepted)
                Assert.NotEmpty(await book.PositionsOfAsync(accepted));
        }
    }

    private static string Describe(Outcome outcome) => outcome is Outcome.Accepted accepted ? $"{accepted.Version} {accepted.Result}"
        : $"{outcome}";

    private static async Task<(CommandId Id, object Command, StreamId First, Outcome Outcome)> SendAsync(Book book, object command,
        CommandId id)
    {
        var options = command is Earn { Amount: 13 }
            ? new CommandOptions { ExpectedVersion = ExpectedVersion.Exactly(new StreamVersion(3)) }
            : new CommandOptions { Tenant = "north" };
        return (id, command, FirstOf(command), await book.SendAsync(command, id, options));
    }

    private static StreamId FirstOf(object command) => command switch
    {
        Join c => StreamId.For("guest", c.Guest),
        Earn c => StreamId.For("purse", c.Purse),
        Pay c => StreamId.For("purse", c.From),
        Visit c => StreamId.For("stall", c.Stall),
        Lend c => StreamId.For("purse", c.Purse),
        _ => StreamId.For("purse", ((Honour)command).Witness),
    };

    private object Next()
    {
        var (first, amount) = (_random.Next(Names), _random.Next(20));
        var (one, other) = ($"{first}", $"{(first + 1 + _random.Next(Names - 1)) % Names}");
        return _random.Next(8) switch
        {
            0 => new Join(one, amount % 4 == 0 ? null : $"{other}@fair"),
            1 => new Visit(one, other),
            2 => new Lend(one, amount, DateTimeOffset.UtcNow.AddDays(amount % 2 * 9), amount % 2 == 0),
            3 => new Honour(one, other, amount),
            4 or 5 => new Pay(one, other, amount),
            _ => new Earn(one, amount),
        };
    }
}
