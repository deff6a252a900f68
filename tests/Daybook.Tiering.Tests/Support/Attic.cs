using Daybook.Coordination;
using Daybook.Files;
using Daybook.Ledgers;
using Daybook.Memory;
using Daybook.Testing.Faults;
using Daybook.Testing.Time;
using Microsoft.Extensions.Logging;

namespace Daybook.Tiering.Tests.Support;

/// <summary>A ledger store with tiers under it, all in memory, and ledgers whose entries are known.</summary>
internal sealed class Attic
{
    /// <summary>The disk of the disk tier.</summary>
    public SimulatedFileSystem Disk { get; } = new();

    /// <summary>Replaces <see cref="Disk"/>.</summary>
    public IFileSystem? Files { get; set; }

    public ManualTime Time { get; } = new();

    public LogLines Log { get; } = new();

    /// <summary>Replaces <see cref="Log"/>.</summary>
    public ILogger? Logger { get; set; }

    public ILedgerStore Ledgers { get; init; } = new MemoryLedgerStore();

    public ICoordinator Coordinator { get; init; } = new MemoryCoordinator();

    public FaultyUnderStore Under { get; init; } = new(new MemoryUnderStore());

    /// <summary>The pause between two rounds in the background.</summary>
    public TimeSpan OffloadEvery { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Opens the tiers, as after a restart.</summary>
    public TieredLedgerStore Open(bool hasDisk = true, long memory = 1 << 20) => new(Ledgers, Coordinator, new TieringOptions
    {
        UnderStore = Under,
        MemoryBytes = memory,
        DiskFolder = hasDisk ? "cache" : null,
        DiskBytes = 64 << 20,
        Files = Files ?? Disk,
        Time = Time,
        Logger = Logger ?? Log,
        OffloadEvery = OffloadEvery,
    });

    /// <summary>Writes a ledger with entries of very different sizes, and closes it.</summary>
    public async Task<LedgerId> WriteAsync(int entries, bool isClosed = true)
    {
        var writer = await Ledgers.CreateAsync(new byte[] { 7 });
        for (var i = 0; i < entries; i++)
            await writer.AppendAsync(Entry(i));
        if (isClosed)
            await writer.CloseAsync();
        return writer.Id;
    }

    /// <summary>Writes a ledger and moves it.</summary>
    public async Task<LedgerId> MoveAsync(int entries)
    {
        var tiers = Open();
        var ledger = await WriteAsync(entries);
        Assert.True(await tiers.Offload.CopyAsync(ledger, default));
        await tiers.Offload.DropAsync(ledger, default);
        Assert.False(await tiers.Offload.IsKeptAsync(ledger, default));
        return ledger;
    }

    public static async Task ExpectAsync(ILedgerStore store, LedgerId ledger, int entries)
    {
        var reader = await store.OpenAsync(ledger);
        Assert.Equal(entries - 1, reader.LastAddConfirmed.Value);
        var next = 0;
        await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed))
        {
            Assert.Equal(next, entry.Id.Value);
            Assert.True(Entry(next++).AsSpan().SequenceEqual(entry.Data.Span));
        }
        Assert.Equal(entries, next);
        for (var i = 0; i < entries; i += 1 + (entries / 50))
        {
            var read = await reader.ReadAsync(new EntryId(i));
            Assert.True(Entry(i).AsSpan().SequenceEqual(read.Data.Span));
        }
    }

    /// <summary>Most are small, some are empty, and some are longer than pages and objects.</summary>
    public static byte[] Entry(int number)
    {
        var length = number switch
        {
            _ when number % 1000 == 99 => 5_000_000,
            _ when number % 100 == 42 => 200_000,
            _ when number % 10 == 3 => 0,
            _ => 100 + (number * 37 % 3000),
        };
        var entry = new byte[length];
        new Random(number).NextBytes(entry);
        return entry;
    }
}
