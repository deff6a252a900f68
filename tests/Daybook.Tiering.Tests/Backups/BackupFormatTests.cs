using System.Buffers.Binary;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Servers.Fuzzing;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Copies;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>The objects of a backup when they are very large, and when they are damaged behind a correct checksum.</summary>
public sealed class BackupFormatTests
{
    private const int IndexBytes = 52; // a header and one page
    private readonly MemoryUnderStore _under = new();

    [Fact]
    public async Task Manifest_larger_than_an_object_is_stored_in_parts_that_go_with_it()
    {
        var (manifest, objects) = (await BackUpAsync(), new BackupObjects(_under) { ManifestObjectBytes = 500 });
        var name = await objects.BeginAsync(DateTimeOffset.UnixEpoch, Guid.NewGuid(), default);
        await objects.CompleteAsync(name, manifest, default);
        Assert.Equal(manifest.ToBytes(), (await objects.ReadAsync(name, default)).ToBytes());
        await _under.DeleteAsync($"backups/{name}/parts/1");
        Assert.Equal(ErrorCode.Corrupted,
            (await Assert.ThrowsAsync<DaybookException>(async () => await objects.ReadAllAsync(default))).Code);
        await objects.DropAsync(name, default);
        Assert.Empty(await _under.ListAsync($"backups/{name}").ToListAsync());
    }

    [Fact]
    public async Task Manifest_in_parts_is_read_and_written_as_pinned()
    {
        const string name = "2026-01-02T03.04.05Z";
        (string Name, byte[] Bytes)[] pinned =
        [
            ($"backups/{name}/manifest", Convert.FromHexString("444159424F4F4B4202000000176AA58332")),
            ($"backups/{name}/parts/0", [.. Convert.FromHexString("444159424F4F4B42010000003460EC80"),
                .. """{"book":"00112233-4455-6677-8899-aabbccddeeff","taken":"2026-01-02T03:04:05+00:00","ends":[0],"""u8]),
            ($"backups/{name}/parts/1", [.. "\"cutLedgers\":[],\"records\":"u8,
                .. """{"book/naming":{"format":1,"naming":"Exact","mixed":false}}}"""u8]),
        ];
        foreach (var (each, bytes) in pinned)
            await _under.PutAsync(each, bytes);
        var read = await new BackupObjects(_under).ReadAsync(name, default);
        Assert.Equal(Guid.Parse("00112233-4455-6677-8899-aabbccddeeff"), read.Book);
        Assert.Equal("""{"format":1,"naming":"Exact","mixed":false}"""u8.ToArray(),
            read.Carried().Single(record => record.Key == "book/naming").Value.ToArray());

        var (written, buffer) = (new MemoryUnderStore(), new byte[1024]);
        await new BackupObjects(written) { ManifestObjectBytes = pinned[1].Bytes.Length }.CompleteAsync(name, read, default);
        foreach (var (each, bytes) in pinned)
            Assert.Equal(bytes, buffer[..await written.ReadAsync(each, 0, buffer)]);
    }

    [Fact]
    public void Object_that_counts_the_parts_has_the_documented_bytes() => Assert.Equal(
        [.. "DAYBOOKB"u8, 2, 0, 0, 0, .. BitConverter.GetBytes(Crc32C.Compute("12"u8)), .. "12"u8], BackupManifest.HeadOf(12));

    [Fact]
    public async Task Damaged_manifest_is_restored_or_gets_a_named_error()
    {
        var bytes = (await BackUpAsync()).ToBytes();
        var fuzzer = new Fuzzer(Tier.Size(150, 20_000))
        {
            Mutate = Mutations.OfJson,
            Errors =
                [ErrorCode.Corrupted, ErrorCode.NewerFormat, ErrorCode.NoSuchObject, ErrorCode.NoSuchLedger, ErrorCode.InvalidArgument],
            MostBytes = IUnderStore.MaxObjectBytes + (4 << 20),
        };
        await fuzzer.RunAsync([bytes[16..]], async json =>
        {
            var manifest = BackupManifest.Parse("here", "it", [.. bytes[..12], .. BitConverter.GetBytes(Crc32C.Compute(json)), .. json]);
            var into = new AgedBook();
            await new BackupRestore(into.Ledgers, into.Coordinator, _under, Scheduler.ThreadPool).RunAsync(manifest, new(), default);
        });
    }

    [Fact]
    public async Task Damaged_index_or_page_is_read_or_gets_a_named_error()
    {
        byte[] page = [3, 0, 0, 0, 1, 2, 3, 0, 0, 0, 0, 2, 0, 0, 0, 4, 5];
        byte[] sample = [.. PageIndex.Encode(default, [], entries: 3, page.Length, [(0, 0, 0)]), .. page];
        await new Fuzzer(Tier.Size(150, 20_000)) { Seal = WithPageChecksum }.RunAsync([sample], async bytes =>
        {
            var (under, records, index) = (new MemoryUnderStore(), new MemoryCoordinator(), bytes[..Math.Min(bytes.Length, IndexBytes)]);
            var copy = new LedgerCopy
            {
                State = CopyState.Complete, Objects = "a", Entries = 3, IndexBytes = index.Length, IndexChecksum = Crc32C.Compute(index),
            };
            await under.PutAsync(copy.IndexName, index);
            await under.PutAsync(copy.NameOf(0), bytes.AsMemory(index.Length));
            await records.CreateAsync(BookKeys.OffloadedLedger(default), copy.ToBytes());
            await new CopiedObjects(under).VerifyAsync(copy, default);
            await using var tiers = new TieredLedgerStore(new MemoryLedgerStore(), records, new TieringOptions { UnderStore = under });
            var reader = await tiers.OpenAsync(default);
            await reader.ReadAsync(new EntryId(1));
            await reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed).ToListAsync();
        });
    }

    private static byte[] WithPageChecksum(byte[] bytes)
    {
        if (bytes.Length >= IndexBytes)
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(40), Crc32C.Compute(bytes.AsSpan(IndexBytes)));
        return bytes;
    }

    private async Task<BookImage> BackUpAsync()
    {
        await using var book = await (await new AgedBook().AgeAsync(2)).Builder().OpenAsync();
        return await new BackupObjects(_under).ReadAsync((await book.BackUpAsync(_under)).Name, default);
    }
}
