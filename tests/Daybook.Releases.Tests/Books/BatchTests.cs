using System.Buffers.Binary;
using Daybook.Embedded.Store;
using Daybook.Releases.Accounts;
using Daybook.Releases.Batches;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Books;

/// <summary>Whether a batch forms depends on timing, so these tests also prove that the archive has what it is meant to have.</summary>
public sealed class BatchTests
{
    private const int FrameBytes = 32;
    private const int CountOffset = 24;
    private const byte BatchFormat = 8;
    private const byte FeaturesFormat = 10;
    private const byte BatchFeature = 16;
    private const byte PreparedKind = 4;
    private const byte ResolvedKind = 6;

    public static TheoryData<string, string> Books => Fixture.Of("batches");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Archive_prepares_and_resolves_transactions_in_batches(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var store = await EmbeddedLedgerStore.OpenAsync(Path.Combine(fixture.Sample.BookFolder, "ledgers"), Sample.SmallStore);
        var batched = new List<List<byte>>();
        await foreach (var id in store.ListAsync())
        {
            var ledger = await store.RecoverAsync(id);
            if (ledger.LastAddConfirmed.Value >= 0)
            {
                batched.AddRange(await ledger.ReadAsync(new EntryId(0), ledger.LastAddConfirmed)
                    .Where(entry => HasBatches(entry.Data.Span)).Select(entry => KindsIn(entry.Data.Span)).ToListAsync());
            }
        }

        Assert.Contains(batched, kinds => kinds.Count(kind => kind == PreparedKind) > 1);
        Assert.Contains(batched, kinds => kinds.Count(kind => kind == ResolvedKind) > 1);
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Hot_account_takes_more_concurrent_transfers_and_keeps_every_event(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var more = Enumerable.Range(60, 20).Select(n => Step.Of(100 + n, BatchesSample.TransferOf(n)));
        await using (var book = await fixture.Sample.OpenAsync())
            await Task.WhenAll(more.Select(step => step.SendAsync(book).AsTask()));

        await using var reopened = await fixture.Sample.OpenAsync();
        var amounts = Enumerable.Range(0, 80).Select(BatchesSample.TransferOf).Where(transfer => transfer.Amount < BatchesSample.Deposited)
            .Select(transfer => transfer.To == BatchesSample.Hot ? transfer.Amount : -transfer.Amount).ToList();
        var versions = reopened.Streams.ReadAsync(StreamId.For("account", BatchesSample.Hot)).Select(e => (int)e.Version.Value);
        Assert.Equal(Enumerable.Range(1, amounts.Count + 2), await versions.ToListAsync());
        Assert.Equal(BatchesSample.Deposited + amounts.Sum(), (await reopened.ReadAsync<Account>(BatchesSample.Hot)).State!.Balance);
    }

    private static bool HasBatches(ReadOnlySpan<byte> entry) =>
        entry[1] == BatchFormat || (entry[1] == FeaturesFormat && (entry[2] & BatchFeature) != 0);

    /// <summary>The kind of each record, which follows its length; see docs/internals/journal-format.md.</summary>
    private static List<byte> KindsIn(ReadOnlySpan<byte> entry)
    {
        var kinds = new List<byte>();
        var rest = entry[FrameBytes..];
        while (kinds.Count < BinaryPrimitives.ReadInt32LittleEndian(entry[CountOffset..])) // sequence numbers may follow the records
        {
            kinds.Add(rest[sizeof(int)]);
            rest = rest[(sizeof(int) + BinaryPrimitives.ReadInt32LittleEndian(rest))..];
        }
        return kinds;
    }
}
