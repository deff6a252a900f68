using Daybook.Core.Common;
using Daybook.Projections;

namespace Daybook.Core.Rpc;

/// <summary>The status of an ordered build on one partition, as it travels between processes.</summary>
internal static class SentBuildStatus
{
    /// <summary>Writes all but the event at which it is parked.</summary>
    public static void Write(RecordEncoder encoder, ProjectionStatus s)
    {
        ReadOnlySpan<long> numbers =
        [
            s.Epoch.Value, s.Checkpoint.Value, s.Head.Value, (int)s.State, (int)s.Order, s.FailedAttempts, s.Skipped,
            s.IsOverdue ? 1 : 0, s.HasLeftOrder ? 1 : 0, ((int?)s.Code + 1) ?? 0,
        ];
        foreach (var number in numbers)
            encoder.WriteVarint(number);
        encoder.WriteText(s.Error ?? "");
    }

    public static void WriteParked(RecordEncoder encoder, RecordedEvent parked)
    {
        encoder.WriteText(parked.Stream.Value);
        SentEvent.Write(encoder, parked);
    }

    public static ProjectionStatus Read(ref RecordDecoder decoder, ProjectionId projection, int build, PartitionId partition) => new()
    {
        Projection = projection, Build = build, Partition = partition,
        Epoch = new(decoder.ReadVarint()), Checkpoint = new(decoder.ReadVarint()), Head = new(decoder.ReadVarint()),
        State = (ProjectionState)decoder.ReadCount(), Order = (ProjectionOrder)decoder.ReadCount(),
        FailedAttempts = decoder.ReadCount(), Skipped = decoder.ReadCount(),
        IsOverdue = decoder.ReadCount() == 1, HasLeftOrder = decoder.ReadCount() == 1,
        Code = decoder.ReadCount() is > 0 and var code ? (ErrorCode)(code - 1) : null,
        Error = decoder.ReadText() is [_, ..] error ? error : null,
    };

    public static ProjectionStatus ReadParked(ref RecordDecoder decoder, ProjectionStatus status) =>
        status with { ParkedAt = SentEvent.Read(ref decoder, status.Partition, decoder.ReadStream()) };
}
