using Daybook.Coordination;
using Daybook.Memory;

namespace Daybook.Core.Tests.Journals.Ceilings;

/// <summary>
/// Processes with different clocks take two partitions from each other, and all owners keep promising. Around each call to the
/// coordinator, other processes may take whole steps, and the call may fail.
/// </summary>
/// <param name="seed">Chooses the steps.</param>
/// <param name="tamper">Changes what is stored under a key, for a seeded bug.</param>
internal sealed class CeilingRace(int seed, Func<string, byte[], byte[]> tamper) : ICoordinator
{
    private readonly Random _random = new(seed);
    private readonly MemoryCoordinator _records = new();
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly List<CeilingProcess> _idle = [];
    private readonly List<Ownership> _owners = [];

    /// <summary>How many promises went beyond the manifest's own ceiling.</summary>
    public int SharedPromises { get; private set; }

    /// <returns>Whether every owner has started above all promises of the earlier ones.</returns>
    public async Task<bool> KeepsPromisesAsync()
    {
        _idle.AddRange(Enumerable.Range(0, 4).Select(_ => new CeilingProcess(_ledgers, this)));
        for (var step = 0; step < 30; step++)
            await StepAsync();
        return _owners.TrueForAll(earlier => _owners.TrueForAll(later =>
            later.Partition != earlier.Partition || later.Journal.Epoch <= earlier.Journal.Epoch || later.First > earlier.Promised));
    }

    public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default) =>
        DisturbAsync(() => _records.ReadAsync(key, cancellationToken));

    public ValueTask<CoordinationRecord> CreateAsync(
        string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
        DisturbAsync(() => _records.CreateAsync(key, tamper(key, value.ToArray()), cancellationToken));

    public ValueTask<CoordinationRecord> UpdateAsync(
        string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
        DisturbAsync(() => _records.UpdateAsync(key, tamper(key, value.ToArray()), expectedVersion, cancellationToken));

    public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
        _records.DeleteAsync(key, expectedVersion, cancellationToken);

    public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        _records.ListAsync(prefix, cancellationToken);

    public ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default) =>
        _records.AcquireAsync(name, cancellationToken);

    private async ValueTask<T> DisturbAsync<T>(Func<ValueTask<T>> call)
    {
        while (_idle.Count > 0 && _random.Next(8) == 0)
            await StepAsync();
        if (_random.Next(40) == 0)
            throw new DaybookException(ErrorCode.Unavailable, "The request was lost.");
        var result = await call();
        while (_idle.Count > 0 && _random.Next(8) == 0)
            await StepAsync();
        return _random.Next(40) == 0 ? throw new InDoubtException(ErrorCode.Unavailable, "The response was lost.") : result;
    }

    private async Task StepAsync()
    {
        var process = _idle[_random.Next(_idle.Count)];
        var own = _owners.FindAll(each => each.Process == process);
        _idle.Remove(process);
        process.Time.Advance(TimeSpan.FromMilliseconds(_random.Next(3000)));
        try
        {
            if (own.Count == 0 || _random.Next(3) == 0)
                _owners.Add(await process.TakeOverAsync(_random.Next(2)));
            else
                await PromiseAsync(own[^_random.Next(1, Math.Min(own.Count, 3) + 1)]);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Unavailable or ErrorCode.StaleEpoch or ErrorCode.VersionMismatch
            or ErrorCode.NoSuchLedger)
        {
            // The step was overtaken, or a call has failed.
        }
        _idle.Add(process);
    }

    private async Task PromiseAsync(Ownership owner)
    {
        await owner.PromiseAsync();
        SharedPromises += owner.Promised > owner.Journal.Manifest.Ceiling!.Number ? 1 : 0;
    }
}
