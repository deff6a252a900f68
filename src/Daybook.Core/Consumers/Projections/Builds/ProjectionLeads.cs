using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Projections;

/// <summary>
/// The leads of a book's projections as one process knows them. With several owners, the first process that needs
/// a lead stores one. That never changes, so nothing watches the record: builds move with their partitions. Thread-safe.
/// </summary>
/// <param name="storage">Has the record.</param>
/// <param name="partitions">How many partitions it has.</param>
/// <param name="isSpread">Whether several processes own partitions at the same time. A sole owner follows leads, but stores none.</param>
/// <param name="scheduler">Runs those who wait.</param>
internal sealed class ProjectionLeads(Opening<StoredBook> storage, int partitions, bool isSpread, Scheduler scheduler)
{
    private readonly AsyncLock _turn = new(scheduler);
    private volatile IReadOnlyDictionary<string, BuildLead> _stored = new Dictionary<string, BuildLead>();

    /// <returns>Null if it must be resolved first.</returns>
    public BuildLead? Find(string projection) => _stored.GetValueOrDefault(projection) ?? (isSpread ? null : BuildLead.Default);

    /// <summary>Whether a projection has a stored lead on another partition than the first. It stores none.</summary>
    public async ValueTask<bool> HasMovedAsync(string projection, CancellationToken cancellationToken)
    {
        if (storage.Value is not null && !_stored.ContainsKey(projection))
        {
            using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
            await ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        return Find(projection) is { HasMoved: true };
    }

    /// <summary>Brings <see cref="Find"/> up to date. Await it before each claim with <see cref="BuildLead.Default"/>.</summary>
    /// <param name="projection">The name of a projection that has an ordered build.</param>
    /// <param name="known">The consumers of this process, by name.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask ResolveAsync(
        string projection, IReadOnlyDictionary<string, EventAudience> known, CancellationToken cancellationToken)
    {
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        while (!_stored.ContainsKey(projection))
        {
            var record = await ReadAsync(cancellationToken).ConfigureAwait(false);
            if (!isSpread || record.Leads.ContainsKey(projection))
                return;
            if (await record.TryAddAsync(projection, LeastUsed(known), cancellationToken).ConfigureAwait(false) is { } added)
                _stored = added.Leads;
        }
    }

    private async ValueTask<LeadsRecord> ReadAsync(CancellationToken cancellationToken)
    {
        var book = await storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        var record = await LeadsRecord.ReadAsync(book.Coordinator, partitions, cancellationToken).ConfigureAwait(false);
        _stored = record.Leads;
        return record;
    }

    /// <summary>A projection that this process lacks may have been removed, so it only breaks ties.</summary>
    private PartitionId LeastUsed(IReadOnlyDictionary<string, EventAudience> known)
    {
        var uses = new (int Known, int Other)[partitions];
        foreach (var (name, lead) in _stored)
        {
            if (known.ContainsKey(name))
                uses[lead.Partition.Value].Known++;
            else
                uses[lead.Partition.Value].Other++;
        }
        return new(Array.IndexOf(uses, uses.Min()));
    }
}
