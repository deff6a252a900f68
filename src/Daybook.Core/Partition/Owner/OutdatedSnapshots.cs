using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Partition;

/// <summary>Has an outdated snapshot replaced once its state was rebuilt, so that this is paid for once, and reports those that must stay.
/// Logs each finding at most once a minute for a category.</summary>
/// <param name="services">What the partitions share.</param>
/// <param name="post">Gives the owner a request.</param>
internal sealed partial class OutdatedSnapshots(PartitionServices services, Action<Request> post) : IOutdatedSnapshots
{
    private readonly ILogger _logger = services.Logging.CreateLogger(LogCategories.Partitions);
    private readonly ConditionLog<(string Category, int Event)> _logged = new(services.Time);

    public void Refolded(string stream, StreamView view, AggregateModel model, long fingerprint)
    {
        if (services.Limits.SnapshotEvery > 0) // nobody waits for it: if it fails, the next load folds again
            post(new SnapshotRequest(new StreamId(stream), model) { Replaces = view.Snapshot });
        if (model.FoldOf(fingerprint) is { } fold && _logged.Observe((model.Category, 1272), out _))
        {
            var declaration = model.Fold.DeclarationForSnapshot(fold);
            LogRefolded(_logger, stream, model.StateType.Name, declaration);
        }
    }

    public void Costly(string stream, StreamView view, AggregateModel model, LoadCost cost)
    {
        if (services.Limits.SnapshotEvery > 0)
            post(new SnapshotRequest(new StreamId(stream), model) { Replaces = view.Snapshot, Cost = cost });
    }

    public void Kept(string stream, AggregateModel model, long fingerprint, DaybookException why)
    {
        // Nothing suggests a change if an earlier version of Daybook just did not record the fold.
        var isUnrecorded = fingerprint == model.ShapeFingerprint || fingerprint == model.PreviewFingerprint;
        if (isUnrecorded && why.Code == ErrorCode.Truncated)
        {
            if (_logged.Observe((model.Category, 1274), out _))
                LogUnrecorded(_logger, stream, model.StateType.Name);
        }
        else if (_logged.Observe((model.Category, 1273), out _))
        {
            var reason = why.Code == ErrorCode.Truncated ? "Its first events were deleted." : why.Message;
            LogKept(_logger, stream, model.StateType.Name, reason);
        }
    }

    [LoggerMessage(1272, LogLevel.Information, "{Stream} was rebuilt from its events, because another fold of {State} wrote its " +
        "snapshot. If both give the same states, mark the type with {Declaration}")]
    private static partial void LogRefolded(ILogger logger, string stream, string state, string declaration);

    [LoggerMessage(1273, LogLevel.Warning, "{Stream} continues from a snapshot that another fold of {State} wrote, so the current " +
        "code applies only to later events: {Reason}")]
    private static partial void LogKept(ILogger logger, string stream, string state, string reason);

    [LoggerMessage(1274, LogLevel.Information, "{Stream} continues from a snapshot of {State} whose fold was not recorded, because " +
        "its first events were deleted")]
    private static partial void LogUnrecorded(ILogger logger, string stream, string state);
}
