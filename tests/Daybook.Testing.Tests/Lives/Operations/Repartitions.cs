using Daybook.Tiering;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Changes the partition count of a book, its placement rule, or both. The life continues with the new book.</summary>
internal sealed class Repartitions(Life life)
{
    /// <summary>Each re-partitioning may give every partition a record of each remembered command.</summary>
    private int _left = 2;

    private Deployment Deployment => life.Deployment;

    public async Task<bool> RunAsync(Random random, int? partitions = null)
    {
        if (_left-- <= 0)
            return false;
        var before = Deployment.Site.Layout;
        var layout = partitions is { } count ? before with { Partitions = count } : before.Changed(random);
        var site = Deployment.NewSite(random, layout);
        await life.DuringWorkAsync(random, async () =>
        {
            var limit = random.Next(3) > 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromMicroseconds(random.Next(1, 3_000));
            while (!await TryOrCrashAsync(site, limit))
                limit = Timeout.InfiniteTimeSpan;
            await Deployment.StopAsync();
            await life.OpenAsNewBookAsync(site);
        });
        life.Followers.Repartitioned();
        life.Expected.PrefixChanges += before.Groups.HasPrefixesOf(site.Layout.Groups) ? 0 : 1;
        life.Expected.Moments = [];
        if (life.Expected.Release > 1)
            life.Expected.Orders.ForEach(orders => orders.Repartitioned());
        return true;
    }

    /// <returns>False if it was interrupted. The process has then crashed, and another one has opened the old book.</returns>
    private async Task<bool> TryOrCrashAsync(Site site, TimeSpan limit)
    {
        using var interruption = new CancellationTokenSource(limit, Deployment.Scheduler.Time);
        try
        {
            await RepartitionAsync(site, interruption.Token);
            return true;
        }
        catch (Exception e) when ((e is OperationCanceledException && limit != Timeout.InfiniteTimeSpan) || IsOvertakenByRemoval(e))
        {
            life.Log.Note("  interrupted");
            await Deployment.CrashAsync();
            await Deployment.StartAsync(life.Expected.Release);
            return false;
        }
    }

    /// <summary>A removal that completes just before the book stops makes the copy useless, and the operator must repeat it.</summary>
    private static bool IsOvertakenByRemoval(Exception error) => error is DaybookException { Code: ErrorCode.Truncated }
        && error.Message.StartsWith("A redaction or deletion was completed", StringComparison.Ordinal);

    /// <summary>A target that names no rule keeps that of the book.</summary>
    private Task RepartitionAsync(Site site, CancellationToken cancellationToken)
    {
        var (partitions, groups) = site.Layout;
        var target = groups == Deployment.Site.Layout.Groups ? site.AsTarget()
            : site.AsTarget().UsePlacement(groups.Rule, allowUnmatched: true); // the life may not have written such keys yet
        target.AllowRepeatedEvents(); // its consumers may be paused or stopped
        return Deployment.Book.RepartitionAsync(target, partitions, cancellationToken: cancellationToken).AsTask();
    }
}
