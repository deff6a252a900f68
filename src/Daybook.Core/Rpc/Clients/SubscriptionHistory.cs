using System.Collections.Concurrent;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Rpc;

/// <summary>
/// Notes when subscriptions reach their positions, so that a restore can rewind them. Subscribers write their record every few seconds
/// even while idle, so progress that is put off is noted with a later write. Each subscriber notes only the partitions that it holds.
/// </summary>
internal sealed partial class SubscriptionHistory(ILogger logger, TimeProvider time)
{
    /// <summary>The subscriber waits for these writes, and must not miss its heartbeat in a book with thousands of partitions.</summary>
    private const int MostWrites = 32;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<(string Consumer, int Partition), Noted> _noted = new();
    private readonly ConcurrentDictionary<(string Consumer, int Partition), JournalOffset> _starts = new();
    private readonly ConditionLog<string> _failing = new(time);

    /// <summary>Call it after the record of a subscription was written. A failure only makes a restore repeat more events.</summary>
    /// <param name="progress">Where the history goes.</param>
    /// <param name="name">The subscription.</param>
    /// <param name="record">Its record.</param>
    /// <param name="change">The write.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async ValueTask NoteAsync(
        ProgressRecords progress, string name, CoordinationRecord record, RecordChange change, CancellationToken cancellationToken)
    {
        try
        {
            var (state, consumer) = (SubscriptionState.Parse(record), ProgressRecords.OfSubscription(name));
            var places = BookPosition.Parse(state.Position).Places.ToArray();
            for (var i = 0; change.Version is null && i < places.Length; i++)
                _starts[(consumer, i)] = places[i].Next;
            var reported = change.Partitions?.ToHashSet();
            var held = state.Members.SelectMany(member => member.Partitions).ToHashSet();
            var due = Enumerable.Range(0, places.Length)
                .Where(i => _starts.ContainsKey((consumer, i))
                    || (reported?.Contains(i) != false && IsDue((consumer, i), places[i].Next, held.Contains(i))))
                .OrderBy(i => _noted.GetValueOrDefault((consumer, i))?.Timestamp).Take(MostWrites);
            await Task.WhenAll([.. due.Select(i => WriteAsync(progress, (consumer, i), places[i].Next, cancellationToken))])
                .ConfigureAwait(false);
            _failing.End(name, out _);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested) // a coordinator may throw anything
        {
            if (_failing.Observe(name, out _))
                LogNotRecorded(logger, name, e.Message);
        }
    }

    /// <summary>The progress of a partition without a holder is not put off, because no later write may report it.</summary>
    private bool IsDue((string, int) key, JournalOffset next, bool isHeld) =>
        !_noted.TryGetValue(key, out var noted)
        || (noted.Next < next && (!isHeld || time.GetElapsedTime(noted.Timestamp) >= s_interval));

    /// <summary>A start has the time 0, which tells a restore that the subscription never needed earlier events.</summary>
    private async Task WriteAsync(
        ProgressRecords progress, (string Consumer, int Partition) key, JournalOffset next, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var start = _starts.TryGetValue(key, out var first) ? new ProgressState { Epoch = 0, History = [[0, first.Value]] } : null;
        await progress.ChangeAsync(key.Consumer, new PartitionId(key.Partition),
            found => (start ?? found)?.Advance(next, null, default, now) ?? ProgressState.StartingAt(next, default, now),
            cancellationToken).ConfigureAwait(false);
        _noted[key] = new Noted(next, time.GetTimestamp());
        _starts.TryRemove(key, out _);
    }

    [LoggerMessage(1248, LogLevel.Warning, "The history of subscription {Subscription} could not be recorded: {Reason}")]
    private static partial void LogNotRecorded(ILogger logger, string subscription, string reason);

    private sealed record Noted(JournalOffset Next, long Timestamp);
}
