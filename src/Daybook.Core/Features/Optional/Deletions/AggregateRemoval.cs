using System.Globalization;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Removes deleted aggregates from one partition. It closes them itself, so that an order needs nothing else to continue in a
/// copy of the book. Partitions without any of them may still have their rejections, claims and shared events.</summary>
internal sealed class AggregateRemoval(RemovalOrder order, DeletionPlan plan, RemovalContext context) : Removal
{
    private const int MostLooks = 15;
    private const int RecordsAtOnce = 64;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(5));

    private readonly string[] _own =
        Array.FindAll(plan.Streams, stream => context.Host.Partitions.Map.Of(new StreamId(stream)) == context.Partition);

    public override RemovalScope Scope => field ??=
        new(RemovalKind.Deletion, plan.Streams, Tenants.Count == 1 ? Tenants.Single() : null) { Force = order.Force };

    private RemovalHost Host => context.Host;

    private DeletedContent Content => field ??= new(plan.Streams, Host.Services.Models, _own, Host.Running.Level.Value);

    private HashSet<string?> Tenants => field ??= [.. plan.Streams.Select(stream => TenantOf(new StreamId(stream)))];

    public override async ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        var records = new TombstoneRecords(Host.Storage.Value!.Coordinator);
        await records.EnsureAsync(order.Id, plan.Streams, cancellationToken).ConfigureAwait(false);
        await records.RefreshAsync(Host.Services.Tombstones, cancellationToken).ConfigureAwait(false);
        if (_own.Length > 0)
            await CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    public override bool TryEdit(in JournalRecord record, RecordEncoder edited) => Content.Editor.TryEdit(record, edited);

    public override HeadEdit EditHead(ReadOnlySpan<byte> stream) => Content.Editor.Has(stream) ? HeadEdit.DropState : HeadEdit.Keep;

    public override bool Deletes(StreamId stream) => Content.Editor.IsDeleted(stream.Value);

    /// <summary>The aggregates' own timers have ended by now. But a truncation forgets cancelled ones, so only the table has those.
    /// </summary>
    public override ValueTask<List<TimerRow>> EditAsync(List<TimerRow> timers, CancellationToken cancellationToken)
    {
        var mayHaveOwn = _own.Length > 0 && context.Owner.Journal.Manifest.Start.Value > 0;
        return new(timers.FindAll(row => Content.IsFor(row.Command!) || (mayHaveOwn && Content.IsOwn(row.Ended, row.Command!)))
            .ConvertAll(row => row with { Command = null }));
    }

    public override string EditError(StreamId stream, long version, string error) =>
        TenantOf(stream) is not { } tenant || Tenants.Contains(tenant) ? ErasedErrors.Text : error;

    private static IEnumerable<(object Event, string Name)> EndsOf(IEnumerable<EndedTimer> timers) =>
        from some in timers.Order().Chunk(TimersEnded.FewTimers)
        let names = some.Select(each => string.Create(CultureInfo.InvariantCulture, $"{each.Timer:N}.{each.Version}"))
        select ((object)new TimersEnded([.. some]), string.Join(' ', names));

    /// <summary>Once the streams are closed and idle, the notices follow their last events, and no timer is added. The timers end before
    /// the events that name them are replaced.</summary>
    private async ValueTask CloseAsync(CancellationToken cancellationToken)
    {
        await DrainAsync(cancellationToken).ConfigureAwait(false);
        var timers = await DeletedTimers.FindAsync(context.Owner, Host.Services.Models.Now.Codec, Content.Has, cancellationToken)
            .ConfigureAwait(false);
        var notices = _own.Select(stream => ((object)new AggregateDeleted(stream, plan.User, plan.At), stream));
        await RecordAsync(EndsOf(timers.Queued).Concat(notices), cancellationToken).ConfigureAwait(false);
        await WaitForLateEventsAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The caller has waited for the events before the order. A command may have added one before the streams were closed.
    /// Below level 0.7.0, an order can neither name its caller nor be forced, so it must not wait for ever.</summary>
    private async ValueTask WaitForLateEventsAsync(CancellationToken cancellationToken)
    {
        var late = new UnhandledEvents(Host.Running, context.Owner, order.Force,
            recorded => recorded.Metadata.Time > plan.At && Content.Has(recorded.Stream.Value) && Deletes(recorded));
        foreach (var consumer in await Backlog.ListAsync(Host.Running, context.Partition, cancellationToken).ConfigureAwait(false))
        {
            if (await late.WaitAsync(consumer, cancellationToken).ConfigureAwait(false) is { } why && !order.Force
                && plan.Callers?.Contains(consumer.Name) != true
                && await Host.Running.Level.IsFinalizedAsync(cancellationToken).ConfigureAwait(false))
                throw new DaybookException(ErrorCode.Unavailable, $"{why} Fix that, or repeat the deletion with Force.");
        }
    }

    private string? TenantOf(StreamId stream) => Host.Services.Models.Now.Codec.Reserved.ScopeOf(stream).Tenant;

    private async ValueTask DrainAsync(CancellationToken cancellationToken)
    {
        for (var looks = 1; looks <= MostLooks; looks++)
        {
            var request = new StreamWorkRequest(stream => Content.Has(stream.Value));
            context.Owner.Post(request);
            if (!await request.AnswerAsync(cancellationToken).ConfigureAwait(false))
                return;
            await Host.Scheduler.DelayAsync(s_pauses.After(looks), Host.Time, cancellationToken).ConfigureAwait(false);
        }
        throw new DaybookException(ErrorCode.Unavailable,
            $"A transaction still holds one of the aggregates in partition {context.Partition}. 'daybook transactions list' shows it.");
    }

    private async ValueTask RecordAsync(IEnumerable<(object Event, string Name)> events, CancellationToken cancellationToken)
    {
        var prefix = string.Create(CultureInfo.InvariantCulture, $"{order.Id}/{plan.At.UtcTicks}");
        foreach (var some in events.Chunk(RecordsAtOnce))
            await Task.WhenAll(some.Select(each => context.RecordAsync(each.Event, $"{prefix}/{each.Name}", cancellationToken).AsTask()))
                .ConfigureAwait(false);
    }
}
