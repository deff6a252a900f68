using System.Reflection;
using Daybook.Core.Rpc;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging.Abstractions;
using static Daybook.Hosting.Tests.Waiting.Laps;

namespace Daybook.Hosting.Tests.Waiting;

public sealed class TruncatedRetryTests
{
    [Theory, InlineData(0, false), InlineData(Parks, true)]
    public async Task Retry_whose_record_is_truncated_still_waits_for_the_receiving_side(int left, bool isBehind)
    {
        await using var book = await AddTo(new DaybookBuilder().UseMemory()).OpenAsync();
        var recorded = await book.SendAsync(Across with { Left = left }, NewId());
        var partitions = DispatchProxy.Create<IPartitionClient, WithoutRecords>();
        ((WithoutRecords)partitions).Inner = book.Client.Partitions;
        var replies = new WaitedReplies(partitions,
            ReplySetup.None with { Timeout = Wait.Limit }, Scheduler.ThreadPool, TimeProvider.System, () => NullLogger.Instance);

        var again = await replies.HoldAsync(["laps"], Assert.IsType<Outcome.Accepted>(recorded) with { Behind = null }, default);

        Assert.Equal(isBehind, Assert.IsType<Outcome.Accepted>(again).Behind is not null);
    }

    /// <summary>The partitions of a real book, except that a command's record is reported as truncated.</summary>
    public class WithoutRecords : DispatchProxy
    {
        internal object? Inner { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            targetMethod!.Name == nameof(IPartitionClient.TransactionAtAsync)
                ? throw new DaybookException(ErrorCode.Truncated, "The record is truncated.")
                : targetMethod.Invoke(Inner, args);
    }
}
