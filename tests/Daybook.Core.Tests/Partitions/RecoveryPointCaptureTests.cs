using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Partitions;

public sealed class RecoveryPointCaptureTests
{
    private const int Window = 10_000;

    /// <summary>Between two slices the partition goes on; replaying what came after the offset must give what the owner knows at the
    /// end.</summary>
    [Fact]
    public void J6_recovery_point_taken_while_the_partition_goes_on_restores_its_commands()
    {
        var owner = new PartitionState(Window);
        for (var i = 0; i < 15_000; i++)
            Apply(owner, i);
        var after = 15_000;
        var restored = new PartitionState(Window);
        var restore = new RecoveryPointRestore(restored);
        using var capture = new RecoveryPointCapture(owner, new JournalOffset(after), new LedgerId(2));
        for (var next = after; capture.Next(new Epoch(1)) is { } entry; next += 700)
        {
            using (entry)
                restore.Apply(entry.Bytes.Span);
            for (var i = next; i < next + 700; i++)
                Apply(owner, i);
        }
        for (var i = after; i < owner.Commands.Added; i++)
            Apply(restored, i);
        Assert.Equal(owner.Commands.InOrder(), restored.Commands.InOrder());
    }

    [Fact]
    public void Many_open_transactions_are_spread_over_small_entries()
    {
        var (owner, restored) = (new PartitionState(Window), new PartitionState(Window));
        var write = StreamWrite.Recorded(new StreamId(new string('x', 100)), 1);
        for (var i = 0; i < 1000; i++)
        {
            var id = new TransactionId(new PartitionId(1), new Epoch(1), i);
            owner.Prepared.Add(id, new PreparedTransaction(id, new Location(new LedgerId(1), 1, 24), [write]));
            owner.Decided.Add(id, new PartitionId[100]);
        }
        using var capture = new RecoveryPointCapture(owner, default, new LedgerId(2));

        Assert.InRange(Restore(capture, restored).Max(), 60 * 1024, 65 * 1024);
        Assert.Equal((1000, 1000), (restored.Prepared.Count, restored.Decided.Count));
    }

    /// <summary>Restores the slices, one after the other, and gives the bytes of each.</summary>
    private static IEnumerable<int> Restore(RecoveryPointCapture capture, PartitionState state)
    {
        var restore = new RecoveryPointRestore(state);
        while (capture.Next(new Epoch(1)) is { } entry)
        {
            using (entry)
            {
                restore.Apply(entry.Bytes.Span);
                yield return entry.Bytes.Length;
            }
        }
    }

    private static void Apply(PartitionState state, int number) =>
        state.Commands.Add(new CommandId(new Guid(number + 1, 0, 0, new byte[8])), new Location(new LedgerId(1), (uint)number, 24));
}
