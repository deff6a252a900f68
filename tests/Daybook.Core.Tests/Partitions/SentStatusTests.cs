using System.Text.Json;
using Daybook.Core.Common;
using Daybook.Core.Operations;
using Daybook.Core.Partition;
using Daybook.Projections;

namespace Daybook.Core.Tests.Partitions;

/// <summary>What processes of a book tell each other of themselves.</summary>
public sealed class SentStatusTests
{
    private static readonly ProjectionStatus s_well = new()
    {
        Projection = new ProjectionId("sums", 2), Partition = new PartitionId(0), State = ProjectionState.Running,
        Checkpoint = new JournalOffset(90), Head = new JournalOffset(100),
    };

    [Fact]
    public void Status_of_a_process_arrives_whole()
    {
        var parked = new RecordedEvent(
            new StreamId("stock/ink"), new StreamVersion(7), new Position(new PartitionId(1), new JournalOffset(55)), "ordered",
            new byte[] { 1, 2, 3 },
            new EventMetadata { CommandId = new CommandId(Guid.NewGuid()), Time = DateTimeOffset.UnixEpoch.AddDays(20_000) });
        var status = new ProcessStatus("process 7",
            [
                new PartitionStatus(new PartitionId(0), new Epoch(0), new JournalOffset(0), TimeSpan.Zero, null)
                {
                    Commands = new OwnerCounts(new Epoch(0), new CommandCounts(5_000_000_000, 7)),
                },
                new PartitionStatus(new PartitionId(300), null, null, TimeSpan.FromSeconds(3),
                    "away") { InDoubtFor = TimeSpan.FromSeconds(4) },
            ],
            [
                s_well,
                s_well with
                {
                    Partition = new PartitionId(1), Epoch = new Epoch(9), State = ProjectionState.Parked, Error = "poison",
                    Code = ErrorCode.PoisonEvent, ParkedAt = parked,
                    FailedAttempts = 4,
                },
                s_well with { Partition = new PartitionId(1), State = ProjectionState.Retrying, Error = "busy", RetryingAt = parked },
                s_well with { Projection = new ProjectionId("totals", 1), Build = 3, IsCurrent = false, IsOverdue = true, Skipped = 2 },
            ]);
        using var encoder = new RecordEncoder();

        SentStatus.Write(encoder, status);
        var decoder = new RecordDecoder(encoder.WrittenSpan);
        var read = SentStatus.Read(ref decoder);

        Assert.True(decoder.AtEnd);
        Assert.Equal((status.Process, JsonSerializer.Serialize(status.Projections)),
            (read.Process, JsonSerializer.Serialize(read.Projections)));
        Assert.Equal(status.Partitions, read.Partitions);
    }

    /// <summary>Release 0.2.0 takes the bytes after the projections for their dead letters, and ignores the rest.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public void Counts_of_commands_follow_all_that_earlier_releases_read(byte deadLetters)
    {
        byte[] common = [1, .. "p"u8, 1, 0, 2, 1, 0, 0, 0, 0, 1, 2, 4, .. "sums"u8, 2, 1, 0, 0, 1, 90, 100, 0, 0];
        var decoder = new RecordDecoder(deadLetters == 0 ? common : [.. common, deadLetters]);
        var earlier = SentStatus.Read(ref decoder);
        var counted = earlier.Partitions[0] with { Commands = new OwnerCounts(new Epoch(1), new CommandCounts(9, 4)) };
        using var encoder = new RecordEncoder();

        SentStatus.Write(encoder, earlier with { Partitions = [counted] });

        Assert.Null(earlier.Partitions[0].Commands);
        Assert.Equal([.. common, deadLetters, 9, 4], encoder.WrittenSpan.ToArray());
    }

    [Fact]
    public void Orders_come_last_with_each_reason_once()
    {
        var left = s_well with { Order = ProjectionOrder.ByRecord, HasLeftOrder = true, OrderReason = "r" };
        ProjectionStatus[] sent = [left with { IsOutOfOrder = true }, left, s_well];
        using var encoder = new RecordEncoder();

        SentStatus.Write(encoder, new ProcessStatus("", [], sent));

        var decoder = new RecordDecoder(encoder.WrittenSpan);
        Assert.Equal(sent, SentStatus.Read(ref decoder).Projections);
        Assert.EndsWith("0000001E0172061300", Convert.ToHexString(encoder.WrittenSpan), StringComparison.Ordinal);
    }

    [Fact]
    public void Projection_that_is_well_takes_a_few_bytes()
    {
        using var encoder = new RecordEncoder();
        SentStatus.Write(encoder,
            new ProcessStatus("", [],
                [.. Enumerable.Range(0, 1000).Select(partition => s_well with { Partition = new PartitionId(partition) })]));
        Assert.InRange(encoder.Length, 1000, 10_000);
    }
}
