using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>Writes coordination records, and settles writes of unknown outcome by content (invariants C2, L11).</summary>
internal static class SettledWrite
{
    /// <summary>Replaces a version of a record, or creates it if the version is null. Does not settle an unknown outcome.</summary>
    public static ValueTask<CoordinationRecord> PutAsync(
        this ICoordinator coordinator, string key, ReadOnlyMemory<byte> value, long? version, CancellationToken cancellationToken) =>
        version is { } known
            ? coordinator.UpdateAsync(key, value, known, cancellationToken)
            : coordinator.CreateAsync(key, value, cancellationToken);

    /// <summary>As <see cref="PutAsync"/>, but returns null if the record does not have that version.</summary>
    public static async ValueTask<CoordinationRecord?> TryPutAsync(
        this ICoordinator coordinator, string key, ReadOnlyMemory<byte> value, long? version, CancellationToken cancellationToken)
    {
        try
        {
            return await coordinator.PutAsync(key, value, version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            return null;
        }
    }

    /// <summary>As <see cref="WriteAsync"/>, but returns null if another writer was first.</summary>
    public static async ValueTask<long?> TryWriteAsync(
        this ICoordinator coordinator, string key, byte[] value, long? version, CancellationToken cancellationToken)
    {
        try
        {
            return await WriteAsync(coordinator, key, value, version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            return null;
        }
    }

    /// <param name="coordinator">Where the record is.</param>
    /// <param name="key">Its key.</param>
    /// <param name="value">No other writer writes the same.</param>
    /// <param name="expectedVersion">The version it replaces; null to create it.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The version the record has now.</returns>
    public static async ValueTask<long> WriteAsync(
        ICoordinator coordinator, string key, byte[] value, long? expectedVersion, CancellationToken cancellationToken)
    {
        try
        {
            return (await coordinator.PutAsync(key, value, expectedVersion, cancellationToken).ConfigureAwait(false)).Version;
        }
        catch (InDoubtException)
        {
            var now = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            if (now is not null && now.Value.Span.SequenceEqual(value))
                return now.Version;
            throw;
        }
    }
}
