using System.Globalization;
using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Carries out a <see cref="RedactionPlan"/> in one partition.</summary>
/// <param name="plan">The redaction.</param>
/// <param name="plannedIn">The <see cref="RemovalOrder.Book"/>.</param>
/// <param name="context">The partition.</param>
internal sealed class PartitionRedaction(RedactionPlan plan, Guid plannedIn, RemovalContext context) : Removal
{
    private readonly RecordRedaction _records = new(plan);
    private readonly StreamCommands _commands = new(plan.Streams, context.Host.Partitions);
    private readonly Dictionary<string, SnapshotRedaction> _folds = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Stream, long Version), StoredSnapshot> _snapshots = []; // of the entry that is being edited

    /// <summary>A re-partitioning copies outcomes to partitions that have none of their streams.</summary>
    public override bool IsNeeded =>
        plan.Partitions.Contains(context.Partition.Value) || Host.Storage.Value!.Id != plannedIn || Host.Storage.Value.Former is not null;

    private RemovalHost Host => context.Host;

    /// <summary>The timers come first, so that none fires or fails with an old value after its partition was rewritten.</summary>
    public override ValueTask BeginAsync(CancellationToken cancellationToken) =>
        new TimerRedaction(plan, context).RunAsync(cancellationToken);

    public override async ValueTask PrepareAsync(JournalEntry entry, CancellationToken cancellationToken)
    {
        _snapshots.Clear();
        _records.Aborted.Clear();
        _records.Related.Clear();
        var (snapshots, prepared) = Survey(entry);
        foreach (var (stream, version, stored) in snapshots)
        {
            var look = new ReadRequest(new StreamId(stream), null);
            context.Owner.Post(look);
            var view = await look.AnswerAsync(cancellationToken).ConfigureAwait(false);
            var fold = _folds.GetValueOrDefault(stream) ?? (_folds[stream] = new(plan, context, stream));
            _snapshots[(stream, version)] = await fold.RenewAsync(view, version, stored, cancellationToken).ConfigureAwait(false);
        }
        foreach (var (transaction, stream, version, command) in prepared)
        {
            if (await IsOtherAsync(stream, version, command, cancellationToken).ConfigureAwait(false))
                _records.Aborted.Add(transaction);
        }
        foreach (var command in DecisionsIn(entry))
        {
            if (await _commands.ContainsAsync(command, cancellationToken).ConfigureAwait(false))
                _records.Related.Add(command);
        }
    }

    public override bool TryEdit(in JournalRecord record, RecordEncoder edited)
    {
        if (!record.IsSnapshot)
            return _records.TryEdit(record, edited);
        var snapshot = record.Snapshot;
        if (!_records.Has(snapshot.Stream))
            return false;
        var stream = Encoding.UTF8.GetString(snapshot.Stream);
        var renewed = _snapshots[(stream, snapshot.Version)];
        edited.WriteByte((byte)record.Kind);
        var state = SnapshotRecord.Begin(edited, stream, snapshot.Version, renewed.Fingerprint);
        edited.WriteRaw(renewed.State.Span);
        SnapshotRecord.End(edited, state);
        return !renewed.State.Span.SequenceEqual(snapshot.State);
    }

    public override HeadEdit EditHead(ReadOnlySpan<byte> stream) => _records.Has(stream) ? HeadEdit.DropState : HeadEdit.Keep;

    public override bool IsStale(string stream) => plan.Streams.Contains(stream);

    public override ValueTask<StoredSnapshot> RenewAsync(
        string stream, StreamView view, StoredSnapshot snapshot, CancellationToken cancellationToken) =>
        new SnapshotRedaction(plan, context, stream).RenewAsync(view, view.SnapshotVersion, snapshot, cancellationToken);

    public override async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        await new LetterRedaction(plan, context).RunAsync(cancellationToken).ConfigureAwait(false);
        await new TimerRedaction(plan, context).RunAsync(cancellationToken).ConfigureAwait(false);
        foreach (var patch in plan.Events.Where(each => Host.Partitions.Map.Of(new StreamId(each.Stream)) == context.Partition))
        {
            if (await IsOtherAsync(new(patch.Stream), patch.Version, new(patch.Command), cancellationToken).ConfigureAwait(false))
                continue; // the book was restored to an earlier time
            var notice = new EventRedacted(patch.Stream, patch.Version, patch.Fields, plan.Reason, plan.User, plan.At);
            var name = string.Create(CultureInfo.InvariantCulture, $"{plan.Old.Salt}/{patch.Version}/{patch.Stream}");
            await context.RecordAsync(notice, name, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Whether a stream certainly has no event of a command at a version. It waits for a transaction in flight.</summary>
    private async ValueTask<bool> IsOtherAsync(StreamId stream, long version, CommandId command, CancellationToken cancellationToken)
    {
        try
        {
            var found = await Host.Partitions.EventAtAsync(stream, version, cancellationToken).ConfigureAwait(false);
            return found?.Metadata.CommandId != command;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return false;
        }
    }

    private List<CommandId> DecisionsIn(JournalEntry entry)
    {
        var commands = new List<CommandId>();
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            if (cursor.Read() is var record && _records.MayBeRelated(record))
                commands.Add(record.Command.Id);
        }
        return commands;
    }

    /// <summary>The snapshots of the streams in an entry, and their prepared events that have an old value.</summary>
    private (List<(string, long, StoredSnapshot)> Snapshots, List<(TransactionId, StreamId, long, CommandId)> Prepared) Survey(
        JournalEntry entry)
    {
        var (snapshots, prepared) = (new List<(string, long, StoredSnapshot)>(), new List<(TransactionId, StreamId, long, CommandId)>());
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            if (record.IsSnapshot && record.Snapshot is var found && _records.Has(found.Stream))
                snapshots.Add((Encoding.UTF8.GetString(found.Stream), found.Version, new(found.Fingerprint, found.State.ToArray())));
            for (var groups = record.Groups; record.Step == TransactionStep.Prepared && groups.Left > 0;)
            {
                if (groups.Next() is var group && _records.Has(group.Stream) && _records.RepeatsValue(record, group))
                    prepared.Add((record.Transaction, RecordDecoder.StreamOf(group.Stream), group.FirstVersion, record.Command.Id));
            }
        }
        return (snapshots, prepared);
    }
}
