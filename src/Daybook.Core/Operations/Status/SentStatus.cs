using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>The bytes of a <see cref="ProcessStatus"/>. What is well takes a few:
/// a process may have thousands of partitions with several projections each.</summary>
internal static class SentStatus
{
    private const int LeastPartitionBytes = 7;
    private const int LeastProjectionBytes = 7;

    /// <summary>What stands in the byte before a projection.</summary>
    [Flags]
    private enum Parts : byte
    {
        None = 0,

        /// <summary>The one before it was of the same projection and build.</summary>
        SameBuild = 1,
        IsCurrent = 2,
        IsOverdue = 4,
        Error = 8,
        Code = 16,

        /// <summary>The event that it is parked at, or that it is retrying; its state says which.</summary>
        Event = 32,
    }

    /// <summary>The byte that describes a projection's order.</summary>
    [Flags]
    private enum OrderParts : byte
    {
        /// <summary>The bits of its <see cref="ProjectionOrder"/>.</summary>
        View = 3,
        HasLeft = 4,
        IsOutOfOrder = 8,

        /// <summary>A reason follows, because it differs from the previous projection's.</summary>
        Reason = 16,
    }

    public static void Write(RecordEncoder encoder, ProcessStatus status)
    {
        encoder.WriteText(status.Process);
        encoder.WriteList(status.Partitions, static (encoder, partition) => Write(encoder, partition));
        encoder.WriteVarint(status.Projections.Count);
        ProjectionStatus? before = null;
        foreach (var projection in status.Projections)
        {
            Write(encoder, projection, before);
            before = projection;
        }

        // Each release stops reading after the last part that it knows. A part can be left out only if no other follows.
        var hasOrders = status.Projections.Any(each => each.OrderReason is not null);
        var hasCounts = hasOrders || status.Partitions.Any(each => each.Commands is not null);
        foreach (var projection in hasCounts || status.Projections.Any(each => each.DeadLetters > 0) ? status.Projections : [])
            encoder.WriteVarint(projection.DeadLetters);
        foreach (var partition in hasCounts ? status.Partitions : [])
        {
            encoder.WriteVarint(partition.Commands?.Counts.All ?? 0);
            encoder.WriteVarint(partition.Commands?.Counts.Crossing ?? 0);
        }
        if (hasOrders)
            WriteOrders(encoder, status.Projections);
    }

    public static ProcessStatus Read(ref RecordDecoder decoder)
    {
        var process = decoder.ReadText();
        var partitions = decoder.ReadList(LeastPartitionBytes, (ref decoder) => ReadPartition(ref decoder));
        var projections = new ProjectionStatus[decoder.ReadCountOf(LeastProjectionBytes)];
        for (var i = 0; i < projections.Length; i++)
            projections[i] = ReadProjection(ref decoder, i == 0 ? null : projections[i - 1]);
        for (var i = 0; i < projections.Length && !decoder.AtEnd; i++)
            projections[i] = projections[i] with { DeadLetters = decoder.ReadCount() };
        for (var i = 0; i < partitions.Length && !decoder.AtEnd; i++)
        {
            var counts = new CommandCounts(decoder.ReadVarint(), decoder.ReadVarint());
            partitions[i] = partitions[i] with { Commands = partitions[i].Epoch is { } epoch ? new OwnerCounts(epoch, counts) : null };
        }
        ReadOrders(ref decoder, projections);
        return new ProcessStatus(process, partitions, projections);
    }

    private static void WriteOrders(RecordEncoder encoder, IEnumerable<ProjectionStatus> projections)
    {
        string? reason = null;
        foreach (var status in projections)
        {
            var parts = (OrderParts)status.Order | (status.HasLeftOrder ? OrderParts.HasLeft : 0)
                | (status.IsOutOfOrder ? OrderParts.IsOutOfOrder : 0) | (status.OrderReason != reason ? OrderParts.Reason : 0);
            encoder.WriteByte((byte)parts);
            reason = status.OrderReason;
            if (parts.HasFlag(OrderParts.Reason))
                encoder.WriteText(reason ?? "");
        }
    }

    private static void ReadOrders(ref RecordDecoder decoder, ProjectionStatus[] projections)
    {
        var reason = "";
        for (var i = 0; i < projections.Length && !decoder.AtEnd; i++)
        {
            var parts = (OrderParts)decoder.ReadByte();
            if (parts.HasFlag(OrderParts.Reason))
                reason = decoder.ReadText();
            projections[i] = projections[i] with
            {
                Order = (ProjectionOrder)(parts & OrderParts.View),
                HasLeftOrder = parts.HasFlag(OrderParts.HasLeft),
                IsOutOfOrder = parts.HasFlag(OrderParts.IsOutOfOrder),
                OrderReason = reason.Length == 0 ? null : reason,
            };
        }
    }

    private static void Write(RecordEncoder encoder, PartitionStatus status)
    {
        encoder.WriteVarint(status.Partition.Value);
        encoder.WriteVarint(status.Epoch is { } epoch ? epoch.Value + 1 : 0);
        encoder.WriteVarint(status.Head is { } head ? head.Value + 1 : 0);
        encoder.WriteVarint((long)status.StalledFor.TotalMilliseconds);
        encoder.WriteVarint((long)status.InDoubtFor.TotalMilliseconds);
        encoder.WriteVarint(status.LockWaits);
        encoder.WriteText(status.Error ?? "");
    }

    private static PartitionStatus ReadPartition(ref RecordDecoder decoder)
    {
        var (partition, epoch, head) = (new PartitionId(decoder.ReadCount()), decoder.ReadVarint(), decoder.ReadVarint());
        var (stalled, doubt, waits, error) = (decoder.ReadVarint(), decoder.ReadVarint(), decoder.ReadCount(), decoder.ReadText());
        return new PartitionStatus(
            partition, epoch == 0 ? null : new Epoch(epoch - 1), head == 0 ? null : new JournalOffset(head - 1),
            Duration(stalled),
            error.Length == 0 ? null : error) { InDoubtFor = Duration(doubt), LockWaits = waits };
    }

    private static TimeSpan Duration(long milliseconds) =>
        milliseconds is > long.MinValue / TimeSpan.TicksPerMillisecond and < long.MaxValue / TimeSpan.TicksPerMillisecond
            ? TimeSpan.FromMilliseconds(milliseconds)
            : throw new DaybookException(ErrorCode.Corrupted, $"A status from another process holds a duration of {milliseconds} ms.");

    private static void Write(RecordEncoder encoder, ProjectionStatus status, ProjectionStatus? before)
    {
        var parts = (before?.Projection == status.Projection && before.Build == status.Build ? Parts.SameBuild : 0) | (status.IsCurrent
            ? Parts.IsCurrent : 0)
            | (status.IsOverdue ? Parts.IsOverdue : 0) | (status.Error is null ? 0 : Parts.Error) | (status.Code is null ? 0 : Parts.Code)
            | ((status.ParkedAt ?? status.RetryingAt) is null ? 0 : Parts.Event);
        encoder.WriteByte((byte)parts);
        if ((parts & Parts.SameBuild) == 0)
        {
            encoder.WriteText(status.Projection.Name);
            encoder.WriteVarint(status.Projection.Version);
            encoder.WriteVarint(status.Build);
        }
        foreach (var number in new[]
        {
            status.Partition.Value, status.Epoch.Value, (long)status.State, status.Checkpoint.Value, status.Head.Value,
            status.FailedAttempts, status.Skipped,
        })
            encoder.WriteVarint(number);
        if (status.Error is { } error)
            encoder.WriteText(error);
        if (status.Code is { } code)
            encoder.WriteVarint((int)code);
        if ((status.ParkedAt ?? status.RetryingAt) is { } recorded)
        {
            encoder.WriteText(recorded.Stream.Value);
            SentEvent.Write(encoder, recorded);
        }
    }

    private static ProjectionStatus ReadProjection(ref RecordDecoder decoder, ProjectionStatus? before)
    {
        var parts = (Parts)decoder.ReadByte();
        var (projection, build) = (parts & Parts.SameBuild) != 0 && before is not null
            ? (before.Projection, before.Build)
            : (new ProjectionId(decoder.ReadText(), decoder.ReadCount()), decoder.ReadCount());
        var partition = new PartitionId(decoder.ReadCount());
        var status = new ProjectionStatus
        {
            Projection = projection,
            Build = build,
            IsCurrent = (parts & Parts.IsCurrent) != 0,
            IsOverdue = (parts & Parts.IsOverdue) != 0,
            Partition = partition,
            Epoch = new Epoch(decoder.ReadVarint()),
            State = (ProjectionState)decoder.ReadCount(),
            Checkpoint = new JournalOffset(decoder.ReadVarint()),
            Head = new JournalOffset(decoder.ReadVarint()),
            FailedAttempts = decoder.ReadCount(),
            Skipped = decoder.ReadCount(),
            Error = (parts & Parts.Error) != 0 ? decoder.ReadText() : null,
            Code = (parts & Parts.Code) != 0 ? (ErrorCode)decoder.ReadCount() : null,
        };
        var recorded = (parts & Parts.Event) != 0 ? SentEvent.Read(ref decoder, partition, decoder.ReadStream()) : null;
        return status.State == ProjectionState.Retrying ? status with { RetryingAt = recorded } : status with { ParkedAt = recorded };
    }
}
