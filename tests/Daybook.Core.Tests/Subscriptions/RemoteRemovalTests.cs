namespace Daybook.Core.Tests.Subscriptions;

/// <summary>Readers in a process that does not learn of removals.</summary>
public sealed class RemoteRemovalTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void Slow_reader_gets_a_deleted_tenant_for_seconds_at_most_and_all_else_once(bool isNamed) => SharedBook.Run(async shared =>
    {
        await shared.FillAsync(10);
        for (var i = 0; i < 100; i++)
            await shared.Owner.ForTenant("north").Streams.AppendAsync(new StreamId($"log/{i}"), ExpectedVersion.Any,
                new[] { new EventData("noted", "{}"u8.ToArray()) }, CommandId.From("north", $"{i}"));
        await shared.FillAsync(20);
        await using var standby = shared.StandBy().Book;
        var (filter, others, late, deletion) = (new EventFilter { Category = "log" }, new HashSet<Position>(), 0, default(Task));

        await foreach (var recorded in isNamed ? standby.Streams.SubscribeAsync("mails", filter).Select(next => next.Recorded)
            : standby.Streams.ReadAllAsync(null, filter).Select(next => next.Recorded))
        {
            deletion ??= shared.Owner.Admin.DeleteTenantAsync("north").AsTask();
            if (recorded.Metadata.Tenant is null)
                Assert.True(others.Add(recorded.Position));
            else if (deletion.IsCompleted)
                late++;
            if (others.Count == 30)
                break;
            await shared.WaitAsync(1);
        }

        Assert.Equal((30, true), (others.Count, deletion!.IsCompletedSuccessfully));
        Assert.InRange(late, 0, 5 + SharedBook.Partitions);
    }, seeds: 2);
}
