using Daybook.Releases.Accounts;
using Daybook.Releases.Ordering;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Deletions;

/// <summary>A deleted account that had transfers with another, a read model of states, and a reaction that is paused and rewound.</summary>
internal sealed class DeletionsSample(string folder) : Sample(folder)
{
    public const string Reaction = "reaction:pickers";

    public override IEnumerable<Step> Steps =>
    [
        Step.Of(1, new Open("kept")),
        Step.Of(2, new Open("deleted")),
        Step.Of(3, new Deposit("deleted", 100, "a secret")),
        Step.Of(4, new Transfer("deleted", "kept", 30)),
        Step.Of(5, new Transfer("deleted", "kept", 500)),
        Step.Of(6, new Restock(new("north", 0), new("north", 1), 1)),
    ];

    public override Step Next => Step.Of(9000, new Deposit("kept", 1));

    /// <summary>The file to which the reaction appends a line for each event.</summary>
    public string Picked => PathOf("picked.txt");

    public override object? GetService(Type serviceType) => serviceType == typeof(Pickers) ? new Pickers(() => Picked) : null;

    protected override DaybookBuilder Builder() => base.Builder()
        .AddHandlers(typeof(AccountHandlers)).AddHandlers(typeof(ShelfHandlers)).AddReadModel<Account>().AddReaction<Pickers>();

    protected override async Task WriteAsync()
    {
        await RunAsync(Steps);
        await using var book = await OpenAsync();
        await book.Admin.DeleteAggregatesAsync([StreamId.For("account", "deleted")]);
        await book.SettleAsync();
        await book.Admin.PauseConsumerAsync(Reaction, "Ticket 2");
        await book.Admin.RewindReactionAsync(await book.Admin.PreviewRewindAsync(Reaction, DateTimeOffset.UnixEpoch));
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in (string[])["kept", "deleted"])
        {
            yield return await book.StateAsync<Account>(key);
            foreach (var line in await book.EventsAsync($"account/{key}"))
                yield return line;
        }
        await foreach (var line in book.DocumentsAsync<Account>())
            yield return line;
        foreach (var paused in await book.Admin.ListPausedConsumersAsync())
            yield return $"paused: {paused.Name} since {paused.Since:O}, {paused.Reason}";
        yield return $"picked: {string.Join(' ', await File.ReadAllLinesAsync(Picked))}";
    }
}
