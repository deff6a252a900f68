using Daybook.Core.Features;
using Daybook.Tiering;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The operations that delete events, or move them to the under-store.</summary>
internal sealed class Cleanup(Life life)
{
    /// <summary>Deleting waits for reactions, which an outage can hold up for days.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(3);
    private static readonly EventFilter s_sensors = new() { Category = "sensor" };

    private readonly Aging _aging = new(life);

    private Deployment Deployment => life.Deployment;

    /// <summary>Truncates every partition that does not refuse, from a process of the given release.</summary>
    public async Task<bool> TruncateAsync(Random random, int release)
    {
        var isAged = random.Next(5) > 0;
        if (isAged)
            await _aging.ForTruncationAsync();
        var heads = Deployment.Book.Partitions.Select(status => (status.Partition, status.Head!.Value)).ToList();
        await ReleaseSubscriptionsAsync();
        if (life.Current is { IsBusy: true }) // no inspection has seen the events of this step's rush
            life.Expected.History = life.Expected.History.With(await new Inspection(life).ReadKeptAsync());
        var (sink, needsProcess) = (Deployment.Sink, release != life.Expected.Release);
        if (needsProcess)
            await Deployment.RestartAsync(release, new LossySink());
        var isCut = false;
        foreach (var (partition, head) in heads)
            isCut |= await TruncateAsync(partition, isAged ? head : head.Plus(-random.NextInt64(head.Value / 4)));
        life.Expected.HasLostEvents |= isCut;
        if (needsProcess)
            await Deployment.RestartAsync(life.Expected.Release, sink);
        return isCut;
    }

    public async Task<bool> ExpireAsync(Random random)
    {
        if (random.Next(5) > 0)
            await _aging.ForExpiryAsync();
        await ReleaseSubscriptionsAsync();
        var before = await ReadingsAsync();
        await TryAsync(token => Deployment.Book.Expiry!.WorkAsync(rests: false, token).AsTask());
        var (after, now) = (await ReadingsAsync(), Deployment.Calendar.GetUtcNow());
        var (young, kept) = (before.Count(IsYoung), after.Count(IsYoung));
        if (young != kept)
            throw new DifferenceException([new Difference("readings", "that are too young to expire", young, kept)]);
        life.Expected.HasLostEvents |= after.Count < before.Count;
        return after.Count < before.Count;

        bool IsYoung(DateTimeOffset time) => time > now - Sensors.Kept && time <= now; // one from the future ages from its import
    }

    public async Task<bool> OffloadAsync()
    {
        var before = await Deployment.Site.Ledgers.ListAsync().CountAsync();
        await ((TieredLedgerStore)Deployment.Book.Storage.Value!.Ledgers).OffloadAsync();
        return await Deployment.Site.Ledgers.ListAsync().CountAsync() < before;
    }

    /// <summary>Deleting waits for subscriptions, so those in use catch up, and the others are retired.</summary>
    private async Task ReleaseSubscriptionsAsync()
    {
        await life.Clients.SubscribeAsync();
        var consumers = Deployment.Book.Engine.Consumers;
        foreach (var (name, _) in await consumers.SubscriptionsAsync(CancellationToken.None))
        {
            if (name != "statements" && !life.Followers.Has(name))
                await TryAsync(token => consumers.RetireSubscriptionAsync(name, token));
        }
    }

    private async Task<bool> TruncateAsync(PartitionId partition, JournalOffset before)
    {
        var start = await StartOfAsync(partition);
        var isDone = await TryAsync(token => Deployment.Book.TruncateAsync(partition, before, token).AsTask());
        var cut = await StartOfAsync(partition);
        life.Log.Note($"  partition {partition} starts at {cut}");
        if (cut != start && (!isDone || cut > before))
            throw new DifferenceException([new Difference("truncation", $"of {partition} before {before}", isDone ? before : start, cut)]);
        return cut != start;
    }

    /// <returns>False if the book refused, or was still waiting when the operator gave up.</returns>
    private async Task<bool> TryAsync(Func<CancellationToken, Task> operation)
    {
        using var patience = new CancellationTokenSource(s_patience, Deployment.Scheduler.Time);
        try
        {
            await operation(patience.Token);
            return true;
        }
        catch (Exception e) when (e is DaybookException or OperationCanceledException)
        {
            life.Log.Note($"  refused: {e.Message}");
            return false;
        }
        finally
        {
            await Deployment.Scheduler.YieldAsync();
        }
    }

    private async Task<JournalOffset> StartOfAsync(PartitionId partition) =>
        (await Deployment.Book.Storage.Value!.ReadJournalAsync(partition, CancellationToken.None))!.Start;

    private ValueTask<List<DateTimeOffset>> ReadingsAsync() =>
        Deployment.Book.Streams.ReadAllAsync(filter: s_sensors).Select(e => e.Recorded.Metadata.Time).ToListAsync();
}
