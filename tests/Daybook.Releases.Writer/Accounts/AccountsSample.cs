using Daybook.Releases.Samples;

namespace Daybook.Releases.Accounts;

/// <summary>
/// Every kind of outcome, transactions across partitions, snapshots, metadata, a stream without an aggregate, a read model with a skipped
/// event, and a reaction that is parked with work left. It is written in two epochs.
/// </summary>
internal class AccountsSample : Sample
{
    public AccountsSample(string folder)
        : base(folder) => Mails = new Mails(() => PathOf("mails.txt"));

    public static IReadOnlyList<string> Keys { get; } = ["a0", "a1", "a2", "a3", "a4", "a5"];

    public Balances Balances { get; } = new();

    public Mails Mails { get; }

    public override IEnumerable<Step> Steps => [.. Opening, Poison, .. Enumerable.Range(0, 60).Select(Movement), .. Closing];

    public override Step Next => Step.Of(9000, new Transfer("a0", "a1", 0.01m));

    protected virtual bool HasFixedPositions => true;

    private static IEnumerable<Step> Opening => Keys.Append(Mails.FeeAccount).SelectMany((key, i) =>
        new[] { Step.Of(10 + i, new Open(key)), Step.Of(20 + i, new Deposit(key, 1000.00m)) });

    private static Step Poison => Step.Of(30, new Deposit("a3", 7, Balances.Poison));

    private static IEnumerable<Step> Closing =>
    [
        Step.Of(200, new Open("a0")),
        Step.Of(201, new Deposit("nobody", 1)),
        Step.Of(202, new Deposit("a1", 0)),
        Step.Of(203, new Deposit("a1", 1), new CommandOptions { ExpectedVersion = ExpectedVersion.NoStream }),
        Step.Of(204, new Transfer("a1", "a2", 1_000_000)),
        new(Step.IdOf(205), book => book.Streams.AppendAsync(new StreamId("raw/1"), ExpectedVersion.Any,
            new[] { new EventData("opened.v1", """{"currency":"ü"}"""u8.ToArray()) }, Step.IdOf(205))),
        Step.Of(206, new Deposit("a2", 2, Mails.Failing)),
        Step.Of(207, new Deposit("a2", 3, Mails.Ordinary)),
    ];

    public override object? GetService(Type serviceType) =>
        serviceType == typeof(Balances) ? Balances : serviceType == typeof(Mails) ? Mails : null;

    protected override DaybookBuilder Builder() =>
        base.Builder().AddHandlers(typeof(AccountHandlers)).AddProjection<Balances, Balance>().AddReaction<Mails>();

    protected override async Task WriteAsync()
    {
        Balances.Fails = true;
        await using (var book = await OpenAsync())
        {
            foreach (var step in Opening)
                await step.SendAsync(book);
            var poison = (Outcome.Accepted)await Poison.SendAsync(book);
            await book.SettleAsync();
            book.Projections.Skip(Balances.Name, poison.Position);
            await book.Projections.WaitForAsync(Balances.Name, poison.Position);
        }
        Balances.Fails = false;
        await RunAsync([.. Enumerable.Range(0, 60).Select(Movement), .. Closing]);
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in Keys.Append(Mails.FeeAccount))
        {
            yield return await book.StateAsync<Account>(key);
            yield return await book.StateAsync<Account>(key, at: 7);
            foreach (var line in await book.EventsAsync($"account/{key}", HasFixedPositions))
                yield return line;
        }
        foreach (var line in await book.EventsAsync("raw/1"))
            yield return line;
        await foreach (var line in book.DocumentsAsync<Balance>())
            yield return line;
    }

    private static Step Movement(int n)
    {
        var (from, to) = (Keys[n % 6], Keys[(n + 1 + n / 6 % 5) % 6]);
        var memo = n % 7 == 0 ? Mails.Ordinary : $"ü😀\" {n}";
        var options = new CommandOptions { Tenant = $"t{n % 3}", CorrelationId = $"c{n}", CausationId = n % 2 == 0 ? "cause" : null };
        return n % 4 == 0
            ? Step.Of(100 + n, new Deposit(from, n * 0.10m + 1, memo), options)
            : Step.Of(100 + n, new Transfer(from, to, n + 1, memo), options);
    }
}
