using Daybook.Tiering;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The operations that copy a book. The life continues with the copy.</summary>
internal sealed class Copies(Life life)
{
    private static readonly Operation[] s_removals = [Operation.Redact, Operation.DeleteTenant, Operation.DeleteAggregates];

    private Saved? _latest;
    private string? _newestName;

    private Deployment Deployment => life.Deployment;

    public async Task BackUpAsync() => _latest = await SaveAsync();

    /// <summary>Goes back to the latest backup. The one that a restore to a time has made since may have a removal to undo.</summary>
    public async Task RestoreAsync(Random random, bool asClone)
    {
        var saved = _latest ??= await SaveAsync();
        var site = Deployment.NewSite(random, saved.Layout);
        var options = new RestoreOptions { Backup = saved.Name, SharesLedgers = asClone, SideEffectsOff = false };
        try
        {
            await site.AsTarget().RestoreAsync(Deployment.Under, options);
        }
        catch (DaybookException e) when (saved.Name != _newestName && life.Effective.Overlaps(s_removals)
            && e.Message.Contains(nameof(RestoreOptions.UndoRemovals), StringComparison.Ordinal))
        {
            life.Log.Note($"  refused: {e.Message}");
            await site.AsTarget().RestoreAsync(Deployment.Under, options with { UndoRemovals = true });
        }
        Deployment.Server!.Crash();
        (life.Expected, Deployment.Outside.Effects) = (saved.Expected.Copy(), saved.Effects);
        await life.OpenAsNewBookAsync(site);
    }

    /// <summary>Makes a backup, and goes back to a moment before it. That may be refused if events were deleted since.</summary>
    public async Task<bool> RestoreAtTimeAsync(Random random)
    {
        if (life.Expected.Moments is not { Count: > 0 } moments)
            return false;
        var (moment, saved) = (moments[^random.Next(1, Math.Min(moments.Count, 8) + 1)], await SaveAsync());
        var site = Deployment.NewSite(random, saved.Layout);
        try
        {
            await site.AsTarget().RestoreAsync(Deployment.Under, new() { Backup = saved.Name, Time = moment.Time, SideEffectsOff = false });
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated && life.Expected.HasLostEvents)
        {
            life.Log.Note($"  refused: {e.Message}");
            if (await site.Ledgers.ListAsync().CountAsync() + (await site.Records.ListAsync("book")).Count is > 0 and var left)
                throw new DifferenceException([new Difference("refused restore", "left ledgers and records", 0, left)]);
            return false;
        }
        life.Log.Note($"  restored to {moment.Time:O}");
        Deployment.Server!.Crash();
        life.Expected = life.Expected.At(moment);
        await life.OpenAsNewBookAsync(site);
        return true;
    }

    /// <summary>It stays the same book, so it keeps its topic, and may keep its sink.</summary>
    public Task PromoteAsync(Random random) => life.DuringWorkAsync(random, async () =>
    {
        var site = Deployment.NewSite(random, Deployment.Site.Layout);
        await Deployment.Book.PromoteAsync(site.AsTarget());
        await Deployment.StopAsync();
        Deployment.Site = site;
        if (random.Next(2) == 0)
            life.ReplaceSink();
        await Deployment.StartAsync(life.Expected.Release);
    });

    private async Task<Saved> SaveAsync()
    {
        var backup = await Deployment.Book.BackUpAsync(Deployment.Under);
        _newestName = backup.Name;
        return new Saved(backup.Name, Deployment.Site.Layout, life.Expected.Copy(), Deployment.Outside.Effects);
    }

    private sealed record Saved(string Name, Layout Layout, ExpectedBook Expected, Effects Effects);
}
