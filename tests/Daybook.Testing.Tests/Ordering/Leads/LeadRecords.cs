using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Prepares and watches a simulated book's level and its record of leads.</summary>
internal sealed class LeadRecords
{
    private const string LateKey = "late";

    private readonly List<TaskCompletionSource> _held = [];
    private ICoordinator _records = null!;
    private Watched? _late;

    /// <summary>The level at which the book begins; null for the newest.</summary>
    public Version? Level { get; init; }

    /// <summary>The entries with which the record begins; null for no record.</summary>
    public string? Entries { get; init; }

    /// <summary>Reads of the record.</summary>
    public int Reads { get; private set; }

    /// <summary>Attempts to write it.</summary>
    public int Writes { get; private set; }

    public static string Entry(string projection, int partition) =>
        $$"""{"name":"{{projection}}","partition":{{partition}},"above":0,"shift":0}""";

    /// <summary>Call it once for each process.</summary>
    public ICoordinator Wrap(ICoordinator records) => new Watched(_records = records, this);

    public async Task<IReadOnlyDictionary<string, BuildLead>> ReadAsync(int partitions) =>
        (await LeadsRecord.ReadAsync(_records, partitions, default).ConfigureAwait(false)).Leads;

    /// <summary>Writes what a finalization writes last.</summary>
    public async Task RaiseLevelAsync()
    {
        var naming = await _records.ReadAsync(BookKeys.Naming).ConfigureAwait(false);
        await _records.UpdateAsync(naming!.Key, NamingAt(BookLevels.V06), naming.Version).ConfigureAwait(false);
    }

    /// <summary>Makes a process wait whenever it reads the level. It is recognized by a read of a special key.</summary>
    public static async Task HoldLevelAsync(Book process) =>
        await process.Storage.Value!.Coordinator.ReadAsync(LateKey).ConfigureAwait(false);

    public void ReleaseLevel()
    {
        _late = null;
        _held.ForEach(held => held.TrySetResult());
    }

    private static byte[] NamingAt(Version level) => NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(level));

    private byte[]? FirstValueOf(string key) => key switch
    {
        BookKeys.Naming when Level is not null => NamingAt(Level),
        BookKeys.Leads when Entries is not null => Encoding.UTF8.GetBytes($$"""{"format":1,"projections":[{{Entries}}]}"""),
        _ => null,
    };

    private sealed class Watched(ICoordinator records, LeadRecords watch) : ICoordinator
    {
        public async ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default)
        {
            watch.Reads += key == BookKeys.Leads ? 1 : 0;
            if (key == LateKey)
                watch._late = this;
            if (key == BookKeys.Naming && watch._late == this)
            {
                watch._held.Add(new TaskCompletionSource());
                await watch._held[^1].Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            var record = await records.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            return record is null && watch.FirstValueOf(key) is { } value
                ? await records.CreateAsync(key, value, cancellationToken).ConfigureAwait(false)
                : record;
        }

        public ValueTask<CoordinationRecord> CreateAsync(
            string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
            ForWrite(key).CreateAsync(key, value, cancellationToken);

        public ValueTask<CoordinationRecord> UpdateAsync(
            string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
            ForWrite(key).UpdateAsync(key, value, expectedVersion, cancellationToken);

        public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
            ForWrite(key).DeleteAsync(key, expectedVersion, cancellationToken);

        public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
            records.ListAsync(prefix, cancellationToken);

        public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
            records.AcquireAsync(name, cancellationToken);

        private ICoordinator ForWrite(string key)
        {
            watch.Writes += key == BookKeys.Leads ? 1 : 0;
            return records;
        }
    }
}
