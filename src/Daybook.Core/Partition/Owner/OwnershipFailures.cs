using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Remembers, logs and reports why a partition has no owner in this process.</summary>
internal sealed partial class OwnershipFailures(PartitionId id, PartitionServices services)
{
    private readonly ILogger _logger = services.Logging.CreateLogger(LogCategories.Partitions);
    private readonly ConditionLog _takeoverFails = new(services.Time);
    private volatile DaybookException? _permanent;

    /// <summary>Null while there is an owner, and before the first attempt.</summary>
    public DaybookException? Last { get; set; }

    /// <summary>The same, if at least two takeovers in a row have failed.</summary>
    public DaybookException? Repeated { get; set; }

    /// <summary>A failure that only an operator can end; null while another process may still succeed.</summary>
    public DaybookException? Permanent =>
        _permanent is { } why && services.Candidacy.Why is null && !services.FailedWork.MayMove(FailedWork.Takeovers) ? why : null;

    /// <summary>Until the first ownership the failure is reported to the opener of the book. It is logged when its kind changes, and
    /// once a minute.</summary>
    public void TakeoverFailed(DaybookException why, bool wasOwned)
    {
        var isNewKind = Last?.Code != why.Code;
        (Last, _permanent) = (why, PartitionErrors.IsPermanent(why) ? why : null);
        if (!wasOwned)
            services.Readiness.Note(why);
        var isDue = _takeoverFails.Observe(out var episode);
        if ((isNewKind || isDue) && (why.IsTransient || wasOwned || (isDue && episode.Count > 1)))
            LogTakeoverFailed(id, why);
    }

    /// <summary>Has the node probed. The last failure also counts against it, unless it has only lost the partition.</summary>
    public void Report(bool isRepeated)
    {
        services.Candidacy.NoteFailure();
        if (Last is not { Code: not (ErrorCode.NotOwner or ErrorCode.Closed) } why || PartitionErrors.IsOvertaken(why))
            return;
        services.FailedWork.Note(FailedWork.Takeovers, why);
        Repeated = isRepeated ? why : null;
    }

    /// <summary>A takeover has succeeded, which its caller logs.</summary>
    public void Clear()
    {
        _takeoverFails.End(out _);
        (Last, Repeated, _permanent) = (null, null, null);
    }

    [LoggerMessage(1004, LogLevel.Error, "Partition {Partition} could not be taken over")]
    private partial void LogTakeoverFailed(PartitionId partition, Exception failure);
}
