using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>The coordinator of one process of a <see cref="HomeCluster"/>. It leaves rules out of the record of the period, and serves
/// stale reads of it.</summary>
internal sealed class WatchedPeriod(ICoordinator records, HomeCluster cluster) : ICoordinator
{
    private CoordinationRecord? _lastRead;
    private bool _hasEndedPeriod;

    /// <summary>Whether this process goes on seeing a period that another has ended.</summary>
    private bool IsDeceived =>
        cluster.Omission == HomeOmission.Doubt && !_hasEndedPeriod && Parse(_lastRead?.Value)?.State == ClaimState.Always;

    public async ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default)
    {
        var record = await records.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        if (key != BookKeys.ClaimsCheck)
            return record;
        if (IsDeceived)
            return _lastRead;
        var previous = _lastRead;
        _lastRead = record;
        return cluster.HasStaleReads && previous is not null ? previous : record;
    }

    public ValueTask<CoordinationRecord> CreateAsync(
        string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        records.CreateAsync(key, Changed(key, value), cancellationToken);

    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default)
    {
        _hasEndedPeriod |= key == BookKeys.ClaimsCheck && Parse(value)?.State == ClaimState.Off;
        return key == BookKeys.ClaimsCheck && IsDeceived
            ? new(_lastRead!)
            : records.UpdateAsync(key, Changed(key, value), expectedVersion, cancellationToken);
    }

    public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
        records.DeleteAsync(key, expectedVersion, cancellationToken);

    public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        records.ListAsync(prefix, cancellationToken);

    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        records.AcquireAsync(name, cancellationToken);

    private static ClaimPeriod? Parse(ReadOnlyMemory<byte>? value) =>
        value is { } bytes ? CheckRecords.Parse(new(BookKeys.ClaimsCheck, bytes, 0), ClaimPeriodJson.Default.ClaimPeriod) : null;

    private ReadOnlyMemory<byte> Changed(string key, ReadOnlyMemory<byte> value)
    {
        if (key != BookKeys.ClaimsCheck || Parse(value) is not { } period)
            return value;
        var changed = (cluster.Omission, period.State) switch
        {
            (HomeOmission.Agreement, ClaimState.Checking) => period with { State = ClaimState.On, Since = 1 },
            (HomeOmission.Waiting, ClaimState.On) => period with { Age = (long)TimeSpan.FromDays(1).TotalMilliseconds },
            (HomeOmission.OlderReactions, ClaimState.On) => period with { Since = 1 },
            (HomeOmission.Ending, ClaimState.Off) => period with { State = ClaimState.Always },
            _ => period,
        };
        return changed.ToBytes();
    }
}
