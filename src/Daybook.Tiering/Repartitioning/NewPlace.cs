using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Ledgers;
using Daybook.Tiering.Promotion;

namespace Daybook.Tiering.Repartitioning;

/// <summary>
/// The stores that a new book is made in. Until it is whole, a mark stands in the place of its id, so that it does not open. The mark names
/// the id, by which its ledgers are recognised: what an interrupted attempt has left is removed by the next.
/// </summary>
internal sealed class NewPlace(ILedgerStore ledgers, ICoordinator coordinator, Guid book)
{
    private const string Unfinished = "a re-partitioning that has not ended, into ";

    private readonly ConcurrentDictionary<string, (long? Version, byte[]? Manifest)> _manifests = new();
    private long _version;

    /// <summary>Takes the place, after it has removed what an interrupted attempt has left there.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is something else.</exception>
    public async ValueTask TakeAsync(CancellationToken cancellationToken)
    {
        var found = await coordinator.ReadAsync(BookIdentity.Key, cancellationToken).ConfigureAwait(false);
        if (found is not null && IdIn(found) is { } unfinished)
            await UnfinishedBook.ClearAsync(ledgers, coordinator, unfinished, cancellationToken).ConfigureAwait(false);
        else if (found is not null
            || await coordinator.ReadAsync(BookKeys.Partitions, cancellationToken).ConfigureAwait(false) is not null
            || (ledgers.ListsLocally && await ledgers.ListAsync(cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                "There is a book already where the new one shall go. Nothing was changed. Choose an empty place.");
        _version = await WriteAsync(BookIdentity.Key, Encoding.ASCII.GetBytes($"{Unfinished}{book:D}"), found?.Version,
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Writes the manifests that have changed since the last time.</summary>
    public Task NameLedgersAsync(IReadOnlyList<TargetJournal> journals, CancellationToken cancellationToken) =>
        Task.WhenAll(journals.Select(async journal =>
    {
        var (key, manifest) = (JournalIdentity.KeyOf(journal.Partition), journal.Manifest.ToBytes());
        var (version, before) = _manifests.GetValueOrDefault(key);
        if (before is not null && manifest.AsSpan().SequenceEqual(before))
            return;
        var record = new ManifestRecord(coordinator, key);
        var written = await record.WriteAsync(journal.Manifest, version, cancellationToken).ConfigureAwait(false);
        _manifests[key] = (written.Version, manifest);
        await record.SweepAsync(null, written.Stored, cancellationToken).ConfigureAwait(false);
    }));

    /// <summary>Writes the other records, but for the id.</summary>
    public async ValueTask DescribeAsync(int partitions, FormerPositions former, ICoordinator from, CancellationToken cancellationToken)
    {
        await WriteAsync(BookKeys.Partitions, Encoding.ASCII.GetBytes(partitions.ToString(CultureInfo.InvariantCulture)), null,
            cancellationToken).ConfigureAwait(false);
        await former.WriteAsync(coordinator, cancellationToken).ConfigureAwait(false);
        if (await from.ReadAsync(BookKeys.Plugins, cancellationToken).ConfigureAwait(false) is { } plugins)
            await WriteAsync(BookKeys.Plugins, plugins.Value.ToArray(), null, cancellationToken).ConfigureAwait(false);
        foreach (var carried in await CarriedRecords.ReadAsync(from, cancellationToken).ConfigureAwait(false))
            await WriteAsync(carried.Key, carried.Value.ToArray(), null, cancellationToken).ConfigureAwait(false);
        var subscriptions = new MovedSubscriptions(former, book, new PartitionMap(partitions));
        foreach (var key in await from.ListAsync(SubscriptionRecords.Prefix, cancellationToken).ConfigureAwait(false))
        {
            if (await from.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } record)
                await WriteAsync(key, subscriptions.Move(record), null, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Has the new book take the place of the old one.</summary>
    public ValueTask ReplaceAsync(BookSuccession succession) => succession.RunAsync(coordinator, book, _version);

    /// <summary>Gives the new book the key naming of the old one.</summary>
    public async ValueTask KeepNamingAsync(BookNaming naming, CancellationToken cancellationToken) =>
        await WriteAsync(NamingRecord.Key, NamingRecord.ToBytes(naming), null, cancellationToken).ConfigureAwait(false);

    private static string Text(CoordinationRecord record) => Encoding.ASCII.GetString(record.Value.Span);

    private static Guid? IdIn(CoordinationRecord record) =>
        Text(record) is var text && text.StartsWith(Unfinished, StringComparison.Ordinal)
            && Guid.TryParseExact(text[Unfinished.Length..], "D", out var id) ? id : null;

    private ValueTask<long> WriteAsync(string key, byte[] value, long? version, CancellationToken cancellationToken) =>
        SettledWrite.WriteAsync(coordinator, key, value, version, cancellationToken);
}
