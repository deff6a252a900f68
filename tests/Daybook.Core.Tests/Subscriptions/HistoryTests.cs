using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Subscriptions;

/// <summary>Who writes the history by which a restore rewinds a subscription.</summary>
public sealed class HistoryTests
{
    [Fact]
    public void Each_subscriber_notes_the_partitions_that_it_holds_and_no_others() => SharedBook.Run(async shared =>
    {
        var (other, records) = shared.StandBy();
        var first = new Mailer(shared.Owner, _ => Task.CompletedTask);
        await shared.WaitAsync(5);
        var noted = new HashSet<string>();
        records.OnRead = key => noted.Add(key);
        var second = new Mailer(other, _ => Task.CompletedTask);
        await shared.WaitAsync(5);

        await shared.FillAsync(40);
        await shared.UntilAsync(() => first.Count + second.Count == 40, "every event was handled");
        await shared.WaitAsync(10);

        noted.RemoveWhere(key => !key.StartsWith("subscription-progress/", StringComparison.Ordinal));
        Assert.Equal(second.Partitions.Select(KeyOf).Order(), noted.Order());
        await AssertNotedAsync(shared, records);
        await Task.WhenAll(first.StopAsync(), second.StopAsync());
        await other.DisposeAsync();
    });

    [Fact]
    public void Subscribers_that_leave_one_after_the_other_each_note_their_last_progress() => SharedBook.Run(async shared =>
    {
        var (other, records) = shared.StandBy();
        Mailer[] mailers = [new(shared.Owner, _ => Task.CompletedTask), new(other, _ => Task.CompletedTask)];
        await shared.WaitAsync(5);
        await shared.FillAsync(40);
        await shared.UntilAsync(() => mailers.Sum(mailer => mailer.Count) == 40, "every event was handled");

        foreach (var mailer in mailers)
            await mailer.StopAsync();

        await AssertNotedAsync(shared, records);
        await other.DisposeAsync();
    });

    private static string KeyOf(PartitionId partition) => $"subscription-progress/mails.{partition}";

    private static async Task AssertNotedAsync(SharedBook shared, ICoordinator records)
    {
        var head = await shared.Owner.Streams.HeadAsync();
        var progress = new ProgressRecords(records);
        for (var number = 0; number < SharedBook.Partitions; number++)
        {
            var state = await progress.ReadAsync(ProgressRecords.OfSubscription("mails"), new PartitionId(number), default);
            Assert.Equal(head.Places[number].Next, state!.Next);
        }
    }
}
