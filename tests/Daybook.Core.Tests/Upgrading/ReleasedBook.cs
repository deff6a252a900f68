using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Core.Features;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using Daybook.Memory;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>A book in memory, written as a release wrote it: with its naming and ledger metadata, and no naming record.</summary>
/// <param name="model">Registers handlers and options.</param>
internal sealed class ReleasedBook(Func<DaybookBuilder, DaybookBuilder> model)
{
    public MemoryLedgerStore Ledgers { get; } = new();

    public MemoryCoordinator Records { get; } = new();

    public DaybookBuilder Builder()
    {
        var builder = new DaybookBuilder().UseLedgers(_ => new(Ledgers)).UseCoordinator(_ => new(Records))
            .AddHandlers(typeof(CellHandlers<string>)).Configure(o => o.CommandWindow = 1000);
        builder.Setup.UseSeams(_ => new() { Limits = limits => limits with { LedgerBytes = 20_000, RecoveryPointEvery = 100 } });
        return model(builder);
    }

    public ValueTask<Book> OpenAsync() => Builder().OpenAsync();

    public Task WriteAsPreviewAsync(Func<Book, Task> write) =>
        WriteAsync(Builder().UseLedgers(_ => new(new WithoutMetadata(Ledgers))), BookNaming.Preview, write);

    public Task WriteAsFirstReleaseAsync(Func<Book, Task> write) => WriteAsync(Builder(), BookNaming.Exact, write);

    /// <summary>Leaves the shapes as releases up to 0.6.0 recorded them.</summary>
    public async Task ForgetUpgradeAsync()
    {
        var record = (await Records.ReadAsync("shapes/0"))!;
        var json = JsonNode.Parse(record.Value.Span)!;
        Assert.Equal(1, json["keys"]!.AsArray().RemoveAll(each => (string?)each!["name"] == FoldChanges.Mark.Name));
        await Records.UpdateAsync(record.Key, JsonSerializer.SerializeToUtf8Bytes(json), record.Version);
    }

    /// <summary>Deletes all records that a book with one partition has now.</summary>
    public static async Task TruncateAsync(Book book)
    {
        var head = book.Partitions[0].Head!.Value;
        do
            await Task.WhenAll(Enumerable.Range(0, 300).Select(_ => book.Send(new Add<string>("filler", 1)).AsTask()));
        while (await book.TruncateAsync(new PartitionId(0), book.Partitions[0].Head!.Value) < head);
    }

    private async Task WriteAsync(DaybookBuilder builder, BookNaming naming, Func<Book, Task> write)
    {
        await Records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(naming, new(BookLevels.V06)));
        await using (var book = await builder.OpenAsync())
            await write(book);
        await OldLevels.LowerAsync(Records, level: null);
    }

    private sealed class WithoutMetadata(ILedgerStore inner) : ForwardingLedgers(inner)
    {
        public override ValueTask<ILedgerWriter> CreateAsync(ReadOnlyMemory<byte> metadata, CancellationToken cancellationToken) =>
            base.CreateAsync(default, cancellationToken);
    }
}
