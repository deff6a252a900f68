using System.Globalization;
using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Carries out a <see cref="RedactionPlan"/> in one partition.</summary>
internal sealed class PartitionRedaction : Removal
{
    private readonly RedactionPlan _plan;
    private readonly RemovalContext _context;
    private readonly RedactionScope _scope;
    private readonly RecordRedaction _records;
    private readonly CommandRedaction _timers;
    private readonly Dictionary<string, SnapshotRedaction> _folds = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Stream, long Version), StoredSnapshot> _snapshots = []; // of the entry that is being edited

    public PartitionRedaction(RedactionScope scope, bool force = false)
    {
        (_plan, _context, _scope) = (scope.Plan, scope.Context, scope);
        _records = new RecordRedaction(_scope);
        _timers = new CommandRedaction(_scope);
        Scope = new(RemovalKind.Redaction, _plan.Streams, _plan.Tenant) { Force = force };
    }

    public override RemovalScope Scope { get; }

    public override IEnumerable<PartitionId> Sources => _plan.Streams.Select(PartitionOf);

    public override long Bytes => _scope.Commands.Bytes;

    /// <summary>The timers come first, so that none fires or fails with an old value after its partition was rewritten.</summary>
    public override ValueTask BeginAsync(CancellationToken cancellationToken) =>
        new QueuedTimers(_context.Host).EditAsync(_context.Owner, this, cancellationToken);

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

    public override async ValueTask<RecordedEvent?> EditAsync(RecordedEvent copy, CancellationToken cancellationToken) =>
        RedactedHeaders.Redact(_plan.Events,
            await _scope.LoadedAsync(() => Redact(copy), cancellationToken).ConfigureAwait(false) is { } body
                ? copy with { Data = body }
                : copy);

    public override ValueTask<List<TimerRow>> EditAsync(List<TimerRow> timers, CancellationToken cancellationToken) => _scope.LoadedAsync(
        () => timers.ConvertAll(row => row with { Command = _timers.Redact(row.Command!, row.Version) })
            .FindAll(row => row.Command is not null),
        cancellationToken);

    /// <summary>Nothing acts on an error, so it is not compared with the values of other events.</summary>
    public override string EditError(StreamId stream, long version, string error)
    {
        var isOwn = IsOwn(stream);
        if (!isOwn && !_scope.Covers(stream))
            return error;
        var check = new CopyCheck(_plan.CertainOnly, isOwn ? CopyPlace.Message : CopyPlace.Unrelated, []);
        var masked = _plan.Old.Mask(error, isOwn ? Reach.Long : Reach.Distinctive, check);
        if (check.HasDoubts)
            _scope.Findings?.Doubts(Place.Letter, stream.Value, version);
        return masked;
    }

    public override bool IsStale(string stream) => _plan.Streams.Contains(stream);

    public override ValueTask<StoredSnapshot> RenewAsync(
        string stream, StreamView view, StoredSnapshot snapshot, CancellationToken cancellationToken) =>
        new SnapshotRedaction(_plan, _context, stream).RenewAsync(view, view.SnapshotVersion, snapshot, cancellationToken);

    public override async ValueTask EndAsync(CancellationToken cancellationToken)
    {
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

    private bool IsOwn(StreamId stream) => IsStale(stream.Value) || EngineEvents.IsPartitionStream(stream);

    /// <summary>A dead letter outlives its event in its own stream, while the plan has only the copies that are still stored.</summary>
    private byte[]? Redact(RecordedEvent e)
    {
        if (EngineEvents.OfTimers.Contains(e.Type))
            return _timers.RedactEvent(e.Stream, e.Version.Value, e.Metadata.CommandId, e.Type, e.Data.Span);
        var patches = _plan.Events.Where(patch => patch.Command == e.Metadata.CommandId.Value && patch.Type == e.Type).ToList();
        return patches.Count > 0 && IsOwn(e.Stream) && !patches.Exists(patch => patch.Stream == e.Stream.Value)
            ? JsonValues.Replace(e.Data.Span, token => patches.Exists(patch => patch.Fields.ContainsKey(token.Pointer))
                ? _plan.Old.ReplacementOf(token, Reach.All, CopyCheck.None)
                : null)
            : _plan.Redact(e.Stream.Value, e.Version.Value, e.Metadata.CommandId, e.Type, e.Data.Span);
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
