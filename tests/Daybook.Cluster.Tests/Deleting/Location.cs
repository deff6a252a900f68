using System.Text.Json;
using Daybook.Cluster.Tests.Books;
using Daybook.Cluster.Tests.Support;
using Daybook.Core.Log;

namespace Daybook.Cluster.Tests.Deleting;

/// <summary>A book's location, as the tool and an application name it.</summary>
internal sealed record Location(string Address, Func<DaybookBuilder, DaybookBuilder> Use)
{
    public DaybookBuilder Book(int partitions = 2) =>
        Use(new DaybookBuilder().AddHandlers(typeof(PurseHandlers)).Configure(options => options.Partitions = partitions));

    public ValueTask<StoredBook> AttachAsync() => Book().Setup.OpenStoresAsync(default);

    /// <returns>The book's id.</returns>
    public async Task<Guid> FillAsync(PassingLoad load, int partitions = 2)
    {
        await using var book = await Book(partitions).OpenAsync();
        await load.SendAsync(book, 10);
        return book.Storage.Value!.Id;
    }

    public async Task ExpectIntactAsync(PassingLoad load, int partitions = 2)
    {
        await using var book = await Book(partitions).OpenAsync();
        await load.ExpectOnceAsync(book);
    }

    public Task<string> DeleteAsync(int code, Guid id, params string[] more) =>
        Tools.ExpectAsync(code, ["delete", "--book", Address, "--id", $"{id}", "--yes", .. more]);

    public Task<string> RepartitionAsync(Location to, int partitions) =>
        Tools.ExpectAsync(0, "repartition", "--book", Address, "--to", to.Address, "--partitions", $"{partitions}");

    public async Task<(Guid Id, string State, int Ledgers)> DryRunAsync()
    {
        var plan = JsonElement.Parse(await Tools.ExpectAsync(0, "delete", "--book", Address, "--dry-run", "--json"))[0];
        return (plan.GetProperty("id").GetGuid(), plan.GetProperty("state").GetString()!, plan.GetProperty("ledgers").GetInt32());
    }

    public async Task<int> CountLedgersAsync()
    {
        await using var stores = await AttachAsync();
        return await ((stores.Ledgers as RelocatedLedgers)?.Store ?? stores.Ledgers).ListAsync().CountAsync();
    }

    public async Task<string> RefusalAsync(int partitions = 2) =>
        (await Assert.ThrowsAsync<DaybookException>(async () => await Book(partitions).OpenAsync())).Message;
}
