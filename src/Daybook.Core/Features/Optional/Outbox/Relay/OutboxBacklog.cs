using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Daybook.Core.Common;
using Daybook.Diagnostics;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>The gauges of one relay. All relays of a process share the instruments.</summary>
internal sealed class OutboxBacklog
{
    private static readonly ConcurrentDictionary<OutboxBacklog, KeyValuePair<string, object?>[]> s_tags = new();
    private static readonly SafeMeter s_meter = new(BookTelemetry.Name);
    private static readonly TimeSpan s_countInterval = TimeSpan.FromSeconds(10);

    private readonly IOutboxTable _table;
    private readonly TimeProvider _time;
    private long _rows, _oldestTicks;
    private long? _countedAt;
    private bool _isExact = true;

    static OutboxBacklog()
    {
        Observe("daybook.outbox.backlog", null, "How many rows wait in an outbox table.", backlog => backlog._rows);
        Observe("daybook.outbox.age", "s", "For how long the first row of an outbox table has waited.", backlog => backlog.Age);
    }

    public OutboxBacklog(Book book, string outbox, IOutboxTable table, CancellationToken ownership)
    {
        (_table, _time) = (table, book.Time);
        if (book.Engine.Plan.Seams.ObservedAs is not { } name)
            return;
        s_tags[this] = name.Length > 0 ? [new("daybook.outbox", outbox), new("daybook.book", name)] : [new("daybook.outbox", outbox)];
        ownership.Register(() => s_tags.TryRemove(this, out _));
    }

    private double Age => _rows > 0 && _oldestTicks is > 0 and var oldest
        ? Math.Max(0, TimeSpan.FromTicks(_time.GetUtcNow().UtcTicks - oldest).TotalSeconds)
        : 0;

    public void Note(RelayPass pass) => (_rows, _oldestTicks, _isExact) =
        (pass.IsComplete ? pass.Rows : Math.Max(_rows, pass.Rows), pass.Oldest?.UtcTicks ?? 0, pass.IsComplete);

    public void NoteDeleted(int rows) => _rows = Math.Max(0, _rows - rows);

    /// <summary>Counts the rows now and then while passes do not reach the end of the table.</summary>
    public async ValueTask RefreshAsync(CancellationToken cancellationToken)
    {
        if (_isExact || (_countedAt is { } at && _time.GetElapsedTime(at) < s_countInterval))
            return;
        _countedAt = _time.GetTimestamp();
        _rows = await _table.CountAsync(cancellationToken).ConfigureAwait(false);
    }

    private static void Observe(string name, string? unit, string description, Func<OutboxBacklog, double> value) =>
        s_meter.Publish(meter => meter.CreateObservableGauge(
            name, () => s_tags.Select(each => new Measurement<double>(value(each.Key), each.Value)), unit, description));
}
