using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>
/// A cache that names the tenants whose suspension or deletion may be unfinished, so that a new owner need not read the records of the
/// others. It has a hash of those others. If that does not match the listing, every closed tenant may be unfinished. Needs level 0.4.0.
/// </summary>
internal sealed class UnfinishedTenants
{
    public const string Key = $"{BookKeys.FeatureCaches}/offboarding";

    /// <summary>So many of the longest names fit into a record.</summary>
    private const int MostNames = 900;

    private readonly ICoordinator _coordinator;
    private readonly Dictionary<string, bool> _closed;
    private readonly long? _version;

    private UnfinishedTenants(ICoordinator coordinator, CoordinationRecord? record, Dictionary<string, bool> closed)
    {
        (_coordinator, _closed, _version) = (coordinator, closed, record?.Version);
        var stored = CheckRecords.Parse(record, UnfinishedJson.Default.UnfinishedRecord);
        Names = stored is not null && stored.Others == HashWithout(stored.Names) ? stored.Names
            : [.. closed.Keys.Order(StringComparer.Ordinal)];
    }

    public IReadOnlyList<string> Names { get; }

    public static async ValueTask<UnfinishedTenants> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken) => new(
        coordinator, await coordinator.ReadAsync(Key, cancellationToken).ConfigureAwait(false),
        await new TenantRecords(coordinator).ListAsync(cancellationToken).ConfigureAwait(false));

    /// <summary>Adds a tenant. It always writes, which makes a concurrent <see cref="TryReplaceAsync"/> fail.</summary>
    public static async ValueTask AddAsync(ICoordinator coordinator, string tenant, CancellationToken cancellationToken)
    {
        UnfinishedTenants found;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            found = await ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);
        }
        while (!await found.TryReplaceAsync([.. found.Names.Union([tenant])], cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Whether a tenant may be left out. An order that has added it may still be about to write its record. So a finished record
    /// is written again, which makes that order fail and start over.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.VersionMismatch"/>: the order was faster.</exception>
    public async ValueTask<bool> ConfirmFinishedAsync(string tenant, CancellationToken cancellationToken)
    {
        var records = new TenantRecords(_coordinator);
        var record = await records.ReadAsync(tenant, cancellationToken).ConfigureAwait(false);
        if (record is { Step: null } && _version is not null) // without the cache, no order has added a tenant
            await records.FenceAsync(record, cancellationToken).ConfigureAwait(false);
        return record?.Step is null;
    }

    /// <summary>Records that only these tenants may be unfinished.</summary>
    /// <returns>False if the record has changed since it was read, or the write is in doubt. Its content cannot settle that, because it may
    /// be the same as before.</returns>
    public async ValueTask<bool> TryReplaceAsync(string[] names, CancellationToken cancellationToken)
    {
        var record = names.Length <= MostNames ? new UnfinishedRecord(CheckRecords.Format, names, HashWithout(names))
            : new UnfinishedRecord(CheckRecords.Format, [], "");
        var bytes = JsonSerializer.SerializeToUtf8Bytes(record, UnfinishedJson.Default.UnfinishedRecord);
        try
        {
            await _coordinator.PutAsync(Key, bytes, _version, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DaybookException e) when (e is InDoubtException || e.Code == ErrorCode.VersionMismatch)
        {
            return false;
        }
    }

    private string HashWithout(string[] names) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(
        _closed.Keys.Except(names).Order(StringComparer.Ordinal).Select(name => $"{name}.{(_closed[name] ? "deleted" : "suspended")}/")))));
}

/// <summary>The stored form of <see cref="UnfinishedTenants"/>.</summary>
internal sealed record UnfinishedRecord(int Format, string[] Names, string Others) : ICheckRecord
{
    public bool IsWhole() => Names is not null && Array.TrueForAll(Names, name => TenantScope.IsName(name));
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(UnfinishedRecord))]
internal sealed partial class UnfinishedJson : JsonSerializerContext;
