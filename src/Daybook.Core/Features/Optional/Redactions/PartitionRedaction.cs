using System.Globalization;
using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Carries out a <see cref="RedactionPlan"/> in one partition.</summary>
internal sealed class PartitionRedaction : Removal
{
    private readonly RedactionPlan _plan;
    private readonly RemovalContext _context;
    private readonly RedactionScope _scope;
    private readonly RecordRedaction _records;
    private readonly Dictionary<string, SnapshotRedaction> _folds = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Stream, long Version), StoredSnapshot> _snapshots = []; // of the entry that is being edited

    public PartitionRedaction(RedactionScope scope)
    {
        (_plan, _context, _scope) = (scope.Plan, scope.Context, scope);
        _records = new RecordRedaction(_scope);
    }

    public override IEnumerable<PartitionId> Sources => _plan.Streams.Select(PartitionOf);

    public override long Bytes => _scope.Commands.Bytes;

    /// <summary>The timers come first, so that none fires or fails with an old value after its partition was rewritten.</summary>
    public override ValueTask BeginAsync(CancellationToken cancellationToken) => new TimerRedaction(_scope).RunAsync(cancellationToken);

    public override async ValueTask PrepareAsync(JournalEntry entry, CancellationToken cancellationToken)
    {
        _snapshots.Clear();
        foreach (var (stream, version, stored) in SnapshotsIn(entry))
        {
            var look = new ReadRequest(new StreamId(stream), null);
            _context.Owner.Post(look);
            var view = await look.AnswerAsync(cancellationToken).ConfigureAwait(false);
            var fold = _folds.GetValueOrDefault(stream) ?? (_folds[stream] = new(_plan, _context, stream));
            _snapshots[(stream, version)] = await fold.RenewAsync(view, version, stored, cancellationToken).ConfigureAwait(false);
        }
        await _records.PrepareAsync(StoredRecords.Of(entry), cancellationToken).ConfigureAwait(false);
    }

    public override ValueTask PrepareAsync(RunBlock outcomes, CancellationToken cancellationToken) =>
        _records.PrepareAsync(StoredRecords.Of(outcomes, _ => true), cancellationToken);

    public override bool TryEdit(in JournalRecord record, RecordEncoder edited)
    {
        if (!record.IsSnapshot)
            return _records.TryEdit(record, edited);
        var snapshot = record.Snapshot;
        if (!_scope.Has(snapshot.Stream))
            return false;
        var stream = Encoding.UTF8.GetString(snapshot.Stream);
        var renewed = _snapshots[(stream, snapshot.Version)];
        edited.WriteByte((byte)record.Kind);
        var state = SnapshotRecord.Begin(edited, stream, snapshot.Version, renewed.Fingerprint);
        edited.WriteRaw(renewed.State.Span);
        SnapshotRecord.End(edited, state);
        return !renewed.State.Span.SequenceEqual(snapshot.State);
    }

    public override HeadEdit EditHead(ReadOnlySpan<byte> stream) => _scope.Has(stream) ? HeadEdit.DropState : HeadEdit.Keep;

    public override async ValueTask<byte[]?> EditAsync(StreamId stream, byte[] json, CancellationToken cancellationToken)
    {
        if (!_scope.Covers(stream))
            return json;
        var (isOwn, isError) = (IsStale(stream.Value), json is [(byte)'"', ..]);
        var check = _scope.CheckOf(!isOwn ? CopyPlace.Unrelated : isError ? CopyPlace.Message : CopyPlace.Data, []);
        var masked = await _scope.LoadedAsync(() => _scope.Mask(json, isOwn ? Reach.Long : Reach.Distinctive, check), cancellationToken)
            .ConfigureAwait(false);
        if (check.HasDoubts && (isOwn || isError))
            _scope.Findings?.Doubts(Place.Feature, stream.Value);
        return masked ?? json;
    }

    public override bool IsStale(string stream) => _plan.Streams.Contains(stream);

    public override ValueTask<StoredSnapshot> RenewAsync(
        string stream, StreamView view, StoredSnapshot snapshot, CancellationToken cancellationToken) =>
        new SnapshotRedaction(_plan, _context, stream).RenewAsync(view, view.SnapshotVersion, snapshot, cancellationToken);

    public override async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        await new LetterRedaction(_scope).RunAsync(cancellationToken).ConfigureAwait(false);
        await new TimerRedaction(_scope).RunAsync(cancellationToken).ConfigureAwait(false);
        foreach (var patch in _plan.Events.Where(each => PartitionOf(each.Stream) == _context.Partition))
        {
            if (await _scope.Commands.LacksAsync(new(patch.Stream), patch.Version, new(patch.Command), cancellationToken)
                .ConfigureAwait(false))
                continue; // the book was restored to an earlier time
            var notice = new EventRedacted(patch.Stream, patch.Version, patch.Fields, _plan.Reason, _plan.User, _plan.At);
            var name = string.Create(CultureInfo.InvariantCulture, $"{_plan.Old.Salt}/{patch.Version}/{patch.Stream}");
            await _context.RecordAsync(notice, name, cancellationToken).ConfigureAwait(false);
        }
    }

    private PartitionId PartitionOf(string stream) => _context.Host.Partitions.Map.Of(new StreamId(stream));

    private List<(string Stream, long Version, StoredSnapshot Stored)> SnapshotsIn(JournalEntry entry)
    {
        var snapshots = new List<(string, long, StoredSnapshot)>();
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            if (cursor.Read() is { IsSnapshot: true, Snapshot: var found } && _scope.Has(found.Stream))
                snapshots.Add((Encoding.UTF8.GetString(found.Stream), found.Version, new(found.Fingerprint, found.State.ToArray())));
        }
        return snapshots;
    }
}
