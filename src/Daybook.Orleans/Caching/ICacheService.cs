using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Services;

namespace Daybook.Orleans.Caching;

/// <summary>What a silo has cached of the ledgers that moved to an under-store.</summary>
[Alias("daybook.cache")]
internal interface ICacheService : IGrainService
{
    /// <summary>Reads pages of a ledger.</summary>
    /// <returns>The pages, one after the other; null when the silo cannot read them.</returns>
    [Alias("read")]
    [ResponseTimeout("00:00:02")]
    Task<Immutable<byte[]>?> ReadAsync(long ledger, int number, int first, int count, bool keeps);
}

/// <inheritdoc cref="ICacheService"/>
internal sealed class CacheService(GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging, SiloCache cache)
    : GrainService(id, silo, logging), ICacheService
{
    public async Task<Immutable<byte[]>?> ReadAsync(long ledger, int number, int first, int count, bool keeps) =>
        await cache.ServeAsync(new CachedPages(new LedgerId(ledger), number, first, count, keeps)) is { } pages
            ? new Immutable<byte[]>(pages) : null;
}
