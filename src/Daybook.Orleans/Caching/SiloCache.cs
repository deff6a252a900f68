using System.Collections.Concurrent;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Supervision;

namespace Daybook.Orleans.Caching;

/// <summary>
/// Makes one cache of those of all silos: rendezvous hashing chooses the silo that caches an object of the under-store, and the others read
/// it from there. One that does not answer is left out for some seconds; what it has cached is read from the under-store meanwhile.
/// </summary>
internal sealed class SiloCache(
    IServiceProvider services, BookSilos silos, SiloPartitions partitions, [ClusterClock] TimeProvider time) : ICachePeers
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<SiloAddress, long> _silent = new();
    private readonly GrainServices<ICacheService> _services = new(services);
    private Func<CachedPages, CancellationToken, ValueTask<byte[]>>? _read;

    public void Serve(Func<CachedPages, CancellationToken, ValueTask<byte[]>> read) => _read = read;

    public async ValueTask<byte[]?> ReadAsync(CachedPages pages, CancellationToken cancellationToken)
    {
        if (PlaceOf(pages, partitions.Serving) is not { } silo || silo.Equals(silos.Self) || IsSilent(silo))
            return null;
        try
        {
            var read = _services.Of(silo).ReadAsync(pages.Ledger.Value, pages.Object, pages.First, pages.Count, pages.Keeps);
            return (await read.WaitAsync(cancellationToken).ConfigureAwait(false))?.Value;
        }
        catch (Exception e) when (e is TimeoutException or OrleansException)
        {
            _silent[silo] = time.GetTimestamp();
            return null;
        }
    }

    /// <summary>Reads for another silo; null when that had better try itself, and get the error.</summary>
    public async ValueTask<byte[]?> ServeAsync(CachedPages pages)
    {
        try
        {
            return _read is { } read ? await read(pages, CancellationToken.None).ConfigureAwait(false) : null;
        }
        catch (DaybookException)
        {
            return null;
        }
    }

    /// <summary>The silo that caches an object; null where there is none.</summary>
    internal static SiloAddress? PlaceOf(CachedPages pages, IReadOnlyCollection<SiloAddress> silos) =>
        silos.MaxBy(silo => (BookNode.WeightOf(BookSilos.AddressOf(silo), ((ulong)pages.Ledger.Value << 20) + (ulong)pages.Object), silo));

    private bool IsSilent(SiloAddress silo) => _silent.TryGetValue(silo, out var since) && time.GetElapsedTime(since) < s_pause;
}
