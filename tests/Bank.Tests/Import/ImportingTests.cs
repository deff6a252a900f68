using Bank.Entries;
using Bank.Import;
using Daybook;

namespace Bank.Tests.Import;

/// <summary>The base of tests that import files into a book in memory.</summary>
public abstract class ImportingTests : IAsyncLifetime
{
    protected Book Book { get; private set; } = null!;

    public async Task InitializeAsync() => Book = await new DaybookBuilder().UseMemory().AddBankHandlers().OpenAsync();

    public async Task DisposeAsync() => await Book.DisposeAsync();

    /// <returns>The number of new entries.</returns>
    protected async Task<int> ImportAsync(params string[] texts)
    {
        var files = await Task.WhenAll(texts.Select(Journal.ReadAsync));
        return (await new Importer(Book, new Delivery(Book, TimeProvider.System)).ImportAsync(files)).Counts.Posted;
    }

    /// <summary>Expects that the import is refused and posts nothing.</summary>
    /// <returns>The message.</returns>
    protected async Task<string> RefusalAsync(params string[] texts)
    {
        var before = await Book.Streams.ReadAllAsync().CountAsync();
        var refusal = await Assert.ThrowsAsync<JournalFormatException>(() => ImportAsync(texts));
        Assert.Equal(before, await Book.Streams.ReadAllAsync().CountAsync());
        return refusal.Message;
    }

    /// <summary>Posts a file as releases up to 0.6.0 did: without today's checks, and without a record of its journal.</summary>
    protected async Task ImportAsEarlierReleaseAsync(string text)
    {
        var posts = (await Journal.ReadAsync(text)).Entries.Select(entry => entry.Post);
        Assert.IsType<Outcome.Accepted>(await Book.SendAsync(new PostEntries([.. posts]), new CommandId(Guid.NewGuid())));
    }
}
