using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Tests.Remote;

public sealed class AdmissionLimitTests
{
    private readonly AdmissionLimit _limit = new(1, Scheduler.ThreadPool, TimeProvider.System) { EngineLimit = 2 };

    [Fact]
    public void Each_class_of_requests_has_its_own_bound()
    {
        _limit.Enter(RequestClass.Engine);
        _limit.Enter(RequestClass.Application);
        _limit.Enter(RequestClass.Engine);

        Assert.Equal(ErrorCode.Overloaded, Refusal(RequestClass.Application));
        Assert.Equal(ErrorCode.Overloaded, Refusal(RequestClass.Engine));
        Assert.Equal(3, _limit.Count);
    }

    [Fact]
    public async Task Closing_refuses_both_classes_and_waits_for_both()
    {
        _limit.Enter(RequestClass.Engine);
        _limit.Enter(RequestClass.Application);

        var draining = _limit.DrainAsync(Timeout.InfiniteTimeSpan);
        _limit.Leave(RequestClass.Application);

        Assert.Equal(ErrorCode.Closed, Refusal(RequestClass.Application));
        Assert.Equal(ErrorCode.Closed, Refusal(RequestClass.Engine));
        Assert.False(_limit.IsEmpty);
        Assert.False(draining.IsCompleted);
        _limit.Leave(RequestClass.Engine);
        await draining;
    }

    /// <summary>Add a kind here only if the application sends it, and if its number does not grow with the partitions.</summary>
    [Fact]
    public void Only_commands_and_reads_count_as_the_applications()
    {
        var counted = typeof(RpcRequest).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(RpcRequest)) && type.GetProperty(nameof(RpcRequest.Class))!.DeclaringType == type);

        Assert.Equal(
            ["AsOfRpc", "DatedRecordsRpc", "EventsRpc", "MomentRpc", "QueryRpc", "StateRpc", "StreamsRpc", "WriteRpc"],
            counted.Select(type => type.Name).Order(StringComparer.Ordinal));
    }

    private ErrorCode Refusal(RequestClass kind) => Assert.Throws<DaybookException>(() => _limit.Enter(kind)).Code;
}
