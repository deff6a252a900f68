using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Prepares and watches a simulated book's record of leads.</summary>
internal sealed class LeadRecords
{
    private ICoordinator _records = null!;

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

    private sealed class Watched(ICoordinator records, LeadRecords watch) : ICoordinator
    {
        public async ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default)
        {
            watch.Reads += key == BookKeys.Leads ? 1 : 0;
            var record = await records.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            if (record is not null || key != BookKeys.Leads || watch.Entries is not { } entries)
                return record;
            var first = Encoding.UTF8.GetBytes($$"""{"format":1,"projections":[{{entries}}]}""");
            return await records.CreateAsync(key, first, cancellationToken).ConfigureAwait(false);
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
