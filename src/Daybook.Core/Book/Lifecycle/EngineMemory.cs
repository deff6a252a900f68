using Daybook.Core.Features;
using Daybook.Core.Partition;

namespace Daybook;

/// <summary>Lists the engine's caches in the book's <see cref="MemoryAccount"/>. Sizes are read only for a snapshot, so commands pay
/// nothing for it.</summary>
internal static class EngineMemory
{
    /// <summary>A dirty head without its state, and its copy in a flush.</summary>
    private const int BytesPerDirtyHead = 300;

    /// <summary>A request with its tasks, without the caller's command.</summary>
    private const long BytesPerRequest = 500;

    public static void Attach(BookEngine engine)
    {
        var (account, shares, services) = (engine.Plan.Account, engine.Plan.Memory, engine.Services);
        var partitions = services.Memory;
        partitions.Changed += () => services.HeadMemory.Resize(partitions.Now.Shares);
        account.AddCache("filters", () => partitions.Now.Shares.FilterBytes, () => services.HeadMemory.Filters.Bytes);
        if (shares.HasOwnCommandFilters)
            account.AddCache("filters", engine.Plan.Options.CommandFilterBytes, () => services.Filters.Bytes);
        account.AddCache("index-pages", () => partitions.Now.Shares.KeyPageBytes, () => services.HeadMemory.PageBytes);
        if (engine.Plan.Models.First.Codec.Personal.Keys is { } keys)
        {
            keys.MostBytes = shares.KeyBytes;
            account.AddCache("subject-keys", shares.KeyBytes, () => keys.Bytes);
        }
        account.AddCache(
            "requests", engine.Plan.Options.MaxRequestsInFlight * BytesPerRequest, () => engine.Local.RequestsInFlight * BytesPerRequest);
        AddPartitions(engine, shares);
    }

    private static void AddPartitions(BookEngine engine, MemoryShares shares)
    {
        engine.Plan.Features.Owned.Add(owner => owner.Journal.Reader.ReadAheadBytes = shares.ReadAheadBytes);
        Add("command-windows", each => each.WindowBytes, owner => owner.Memory.Window + owner.Index.Appended.Bytes);
        Add("states", each => Math.Min(each.CachedBytes, shares.Budget), owner => owner.Memory.States);
        Add("dirty-heads", each => (long)each.DirtyHeads * BytesPerDirtyHead,
            owner => (long)owner.Memory.DirtyHeads * BytesPerDirtyHead);
        Add("unwritten-entries", each => each.UnwrittenBytes, owner => owner.Memory.Unwritten);
        Add("recent-entries", each => each.FreshBytes, owner => owner.Journal.Reader.Fresh.Bytes);

        void Add(string name, Func<PartitionShares, long> share, Func<PartitionOwner, long> bytes) => engine.Plan.Account.AddCache(
            name, () => OfAll(share, engine.Services.Memory.Now.Shares), () => engine.Router.Owners.Sum(bytes));

        static long OfAll(Func<PartitionShares, long> share, PartitionShares now) => share(now) * now.Partitions;
    }
}
