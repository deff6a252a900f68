using System.Text;
using Daybook.Coordination;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Servers.Leaks;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Redactions;

/// <summary>A book of <see cref="CardHandlers"/> in memory, which can be opened again.</summary>
internal sealed class CardBook : IAsyncDisposable
{
    public const string Card = "4111111111111111";

    private readonly MemorySubjectKeyStore _keys = new();
    private Book? _book;

    public static RedactionRequest Request { get; } = new(new StreamId("payer/ann"), [1], [new("card")], "PCI") { User = "ada" };

    public MemoryLedgerStore Ledgers { get; } = new();

    public MemoryCoordinator Coordinator { get; } = new();

    public Action<DaybookBuilder> Configure { get; init; } = _ => { };

    public TimeProvider? Time { get; init; }

    public Book Book => _book!;

    public async Task<CardBook> OpenAsync(ILedgerStore? ledgers = null, ICoordinator? coordinator = null)
    {
        await DisposeAsync();
        var builder = new DaybookBuilder().UseLedgers(_ => new(ledgers ?? Ledgers)).UseCoordinator(_ => new(coordinator ?? Coordinator))
            .UseSubjectKeys(_keys).AddHandlers(typeof(CardHandlers)).AddTimers().AddReaction<FraudCheck>()
            .Configure(options => (options.Partitions, options.SnapshotEvery) = (4, 2));
        Configure(builder);
        _book = await builder.OpenAsync(time: Time);
        return this;
    }

    /// <summary>Has the card copied to every kind of place.</summary>
    /// <returns>The id of the command that brought it.</returns>
    public async Task<CommandId> SpreadAsync(IDaybook? scope = null)
    {
        var (book, id) = (scope ?? Book, Books.NewId());
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new ChargeCard("ann", "inn", Card, FraudCheck.Suspicious), id));
        for (var i = 0; i < 5; i++)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new ShowCard("ann"), Books.NewId()));
        Assert.IsType<Outcome.Rejected>(await book.SendAsync(new BlockCard("ann"), Books.NewId()));
        await Book.IdleAsync();
        Assert.NotEmpty(await Book.DeadLetters.ListAsync());
        foreach (var status in Book.Partitions)
            await Book.OwnerOf(status.Partition).Heads.FlushAsync();
        return id;
    }

    /// <summary>The kinds of places that have a value.</summary>
    public async Task<string[]> SearchAsync(string value = Card)
    {
        var search = await (await new LeakSearch(value).InLedgersAsync(Ledgers)).InRecordsAsync(Coordinator);
        return [.. search.Places.Select(place => place.Split(' ', '/')).Select(words => words[words[0] == "record" ? 1 : 0]).Distinct()];
    }

    public async Task<string> BodyAsync(string stream, long version = 1) =>
        Encoding.UTF8.GetString((await Book.Streams.ReadAsync(new StreamId(stream), new StreamVersion(version)).FirstAsync()).Data.Span);

    public ValueTask<List<EventRedacted>> NoticesAsync() =>
        Book.Streams.ReadAllAsync(filter: new EventFilter { Types = ["daybook.event-redacted.v1"] })
            .Select(read => (EventRedacted)read.Deserialize()).ToListAsync();

    public async ValueTask DisposeAsync()
    {
        if (_book is not null)
            await _book.DisposeAsync();
        _book = null;
    }
}
