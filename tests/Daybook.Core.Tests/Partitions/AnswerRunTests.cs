using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Scheduling;
using Daybook.Servers;

namespace Daybook.Core.Tests.Partitions;

public class AnswerRunTests
{
    private static readonly TimeSpan s_patience = Wait.Limit;

    [Fact]
    public async Task Client_that_blocks_its_thread_holds_up_no_other()
    {
        var works = Enumerable.Range(1, 50).Select(Work).ToArray();
        using var last = new ManualResetEventSlim();
        var clients = works.Select((work, i) => ClientAsync(work, last, isLast: i == works.Length - 1)).ToArray();
        AnswerRun.Start(Scheduler.ThreadPool, [.. works.Select(work => work.ReplyWith(new Outcome.InDoubt(work.Id, "test")))]);
        Assert.All(await Task.WhenAll(clients).WaitAsync(s_patience), Assert.True);
    }

    [Fact]
    public async Task Each_client_is_answered_once_with_its_own_outcome()
    {
        var works = Enumerable.Range(1, 1000).Select(Work).ToArray();
        var clients = works.Select(work => work.Task.AsTask()).ToArray();
        AnswerRun.Start(Scheduler.ThreadPool, [.. works.Select(work => work.ReplyWith(new Outcome.InDoubt(work.Id, "test")))]);
        var outcomes = await Task.WhenAll(clients).WaitAsync(s_patience);
        Assert.Equal(works.Select(work => work.Id), outcomes.Select(outcome => outcome.CommandId));
    }

    private static async Task<bool> ClientAsync(RawAppend work, ManualResetEventSlim last, bool isLast)
    {
        await work.Task.ConfigureAwait(false);
        if (isLast)
            last.Set();
        return work.Id.Value.ToByteArray()[0] > 3 || last.Wait(s_patience);
    }

    private static RawAppend Work(int number) => new(
        new StreamId("a/b"), ExpectedVersion.Any, EventCodec.Encode([]), 0, 0,
        new CommandId(new Guid(number, 0, 0, new byte[8])), CommandOptions.None);
}
