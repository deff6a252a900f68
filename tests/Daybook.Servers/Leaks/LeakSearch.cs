using System.Buffers.Text;
using System.IO.Compression;
using System.Text;
using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Tiering;

namespace Daybook.Servers.Leaks;

/// <summary>Searches stored bytes for values that should be gone, without the engine's readers. It finds them as text, in Base64 and in the
/// compressed blocks of runs.</summary>
/// <param name="values">The values, each of at least eight bytes.</param>
public sealed class LeakSearch(params IEnumerable<string> values)
{
    private const int KindAt = 36, RunItems = 32, Brotli = 2;

    private static readonly string[] s_prefixes =
    [
        "book", "journals", "chains", "shapes", "subscriptions", "subscription-progress", "reactions", "attempts", "dead-letters",
        "offloaded", "incomplete", "removals", "removal-progress", "checks", "checks/retention", "checks/timers",
        "checks/exposed", "features", "feature-caches",
    ];

    private readonly byte[][] _forms = [.. values.Select(Encoding.UTF8.GetBytes).SelectMany(FormsOf)];

    /// <summary>Where a value was found so far.</summary>
    public SortedSet<string> Places { get; } = new(StringComparer.Ordinal);

    /// <summary>Notes a place if its bytes have a value.</summary>
    public LeakSearch In(string place, ReadOnlySpan<byte> bytes)
    {
        foreach (var form in _forms)
        {
            if (bytes.IndexOf(form) >= 0)
                Places.Add(place);
        }
        return this;
    }

    /// <summary>Searches every file below a folder, including the bytes that no record uses any more.</summary>
    public LeakSearch InFolder(string folder)
    {
        foreach (var path in Directory.GetFiles(folder, "*", SearchOption.AllDirectories).Where(HoldsData))
        {
            try
            {
                using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
                using var bytes = new MemoryStream();
                file.CopyTo(bytes);
                In($"file {Path.GetRelativePath(folder, path)}", bytes.GetBuffer().AsSpan(0, (int)bytes.Length));
            }
            catch (FileNotFoundException)
            {
                // A running book has replaced it.
            }
        }
        return this;
    }

    /// <summary>Searches every entry of every ledger, whether or not a manifest names it.</summary>
    public async Task<LeakSearch> InLedgersAsync(ILedgerStore store)
    {
        foreach (var id in await store.ListAsync().ToListAsync())
        {
            try
            {
                await InLedgerAsync(await store.OpenAsync(id));
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
            {
                // A running book has replaced it.
            }
        }
        return this;
    }

    /// <summary>Searches the coordination records of a book.</summary>
    public async Task<LeakSearch> InRecordsAsync(ICoordinator coordinator)
    {
        foreach (var prefix in s_prefixes)
        {
            foreach (var key in await coordinator.ListAsync(prefix))
                In($"record {key}", (await coordinator.ReadAsync(key))?.Value.ToArray());
        }
        return this;
    }

    /// <summary>Searches the objects below a prefix.</summary>
    public async Task<LeakSearch> InObjectsAsync(IUnderStore under, string prefix)
    {
        var buffer = new byte[4096];
        foreach (var name in await under.ListAsync(prefix).ToListAsync())
        {
            int length;
            while ((length = await under.ReadAsync(name, 0, buffer)) == buffer.Length)
                buffer = new byte[4 * buffer.Length];
            In($"object {name}", buffer.AsSpan(0, length));
        }
        return this;
    }

    /// <summary>Lock files and SQLite's shared index hold no values, and their locks keep readers out.</summary>
    private static bool HoldsData(string path) => Path.GetFileName(path) != "LOCK" && !path.EndsWith("-shm", StringComparison.Ordinal);

    /// <summary>A value, and its Base64 at each of the three alignments.</summary>
    private static IEnumerable<byte[]> FormsOf(byte[] value) => Enumerable.Range(0, 3)
        .Select(skip => value.AsMemory(skip, (value.Length - skip) / 3 * 3))
        .SelectMany(part => new[] { Base64Url.EncodeToString(part.Span), Convert.ToBase64String(part.Span) }).Distinct()
        .Select(Encoding.ASCII.GetBytes).Prepend(value);

    private async Task InLedgerAsync(ILedgerReader ledger)
    {
        if (ledger.LastAddConfirmed == EntryId.None)
            return;
        var purpose = Encoding.UTF8.GetString(ledger.Metadata.Span).Split("\"purpose\":\"") is [_, var rest] ? rest.Split('"')[0] : "";
        await foreach (var entry in ledger.ReadAsync(new EntryId(0), ledger.LastAddConfirmed))
        {
            In($"{purpose} ledger {ledger.Id}", entry.Data.Span);
            if (entry.Data.Length > KindAt + 2 && entry.Data.Span[KindAt..] is [RunItems, Brotli, ..] && purpose == "Heads")
                In($"{purpose} ledger {ledger.Id}", Decompress(entry.Data.Span[(KindAt + 2)..]));
        }
    }

    private static byte[] Decompress(ReadOnlySpan<byte> block)
    {
        using var packed = new BrotliStream(new MemoryStream(block[(block.IndexOfAnyInRange((byte)0, (byte)127) + 1)..].ToArray()),
            CompressionMode.Decompress);
        using var items = new MemoryStream();
        packed.CopyTo(items);
        return items.ToArray();
    }
}
