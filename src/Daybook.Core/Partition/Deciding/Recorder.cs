using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Writes records into the open batch. A record that cannot be written (a serializer fails, it is too large) leaves no byte behind and
/// comes out as a <see cref="DaybookException"/>.
/// </summary>
internal sealed class Recorder(PartitionContext context)
{
    /// <summary>The size limit of records that finish a decided transaction, and so must not fail.</summary>
    private const int Unlimited = int.MaxValue;

    /// <summary>A command and its events in this partition, which is all of it.</summary>
    public Location Events(WriteRequest request, object? result, LockedWrites writes, long resultVersion, long time)
    {
        using var record = Begin(RecordKind.Events);
        EventsRecord.Write(record.Encoder, HeaderOf(request, time, result, writes.Count), resultVersion, writes.Count);
        WriteGroups(record.Encoder, writes, request);
        return record.Commit();
    }

    /// <summary>A command and its events, all in one stream.</summary>
    public Location Events(WriteRequest request, object? result, StreamHead head, in StreamWrite write)
    {
        using var record = Begin(RecordKind.Events);
        EventsRecord.Write(record.Encoder, HeaderOf(request, context.Now, result, groups: 1), write.LastVersion, groups: 1);
        WriteGroup(record.Encoder, head, write, request);
        return record.Commit();
    }

    /// <summary>An append to a stream of no aggregate.</summary>
    public Location Events(RawAppend request, StreamHead head)
    {
        using var record = Begin(RecordKind.Events);
        EventsRecord.Write(record.Encoder, request.Header(context.Now), head.Version + request.Count, groups: 1);
        var place = EventGroup.Begin(record.Encoder, head.Name, head.Version + 1, request.Count, head.Last);
        record.Encoder.Require(request.Events.Features);
        record.Encoder.WriteRaw(request.Events.WrittenSpan);
        EventGroup.End(record.Encoder, place);
        return record.Commit();
    }

    /// <summary>A rejection with the aggregates that its command names, and the sources of its detail, unless they make the record too
    /// large.</summary>
    public Location Rejected(WriteRequest request, string reason, string? detail, long time)
    {
        var named = request.All?.Take(request.Named).Select(target => target.Stream) ?? [request.First.Stream];
        try
        {
            var sources = detail is not null && request.All is { } all && all.Length > request.Named && context.RecordsSources()
                ? ResultSources.TextOf(all)
                : null;
            return Rejected(HeaderOfFailure(request, time, named) with { Sources = sources }, reason, detail);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.TooLarge)
        {
            return Rejected(HeaderOfFailure(request, time, null), reason, detail);
        }
    }

    public Location Conflict(WriteRequest request, StreamHead head)
    {
        using var record = Begin(RecordKind.Conflict);
        RecordBodies.WriteConflict(record.Encoder, HeaderOfFailure(request, context.Now, null), head.Name, head.Version);
        return record.Commit();
    }

    public Location Claim(in IdClaim claim, ReadOnlySpan<Claimant> claimants)
    {
        using var record = Begin(RecordKind.Claim);
        ClaimRecord.Write(record.Encoder, claim.Key, context.Now, claim.CausedAt, claimants);
        return record.Commit();
    }

    public Location Prepared(TransactionId id, in CommandHeader header, LockedWrites writes)
    {
        using var record = Begin(RecordKind.Prepared);
        RecordBodies.WritePrepared(record.Encoder, id, header, writes.Count);
        WriteGroups(record.Encoder, writes, null);
        return record.Commit();
    }

    public Location Decision(TransactionId id, ReadOnlySpan<PartitionId> participants, WriteRequest request, object? result,
        LockedWrites writes, long resultVersion, long time, int events)
    {
        using var record = Begin(RecordKind.Decision);
        RecordBodies.BeginDecision(record.Encoder, id, participants);
        var header = HeaderOf(request, time, result, writes.Count).WithEventCount(events);
        EventsRecord.Write(record.Encoder, header, resultVersion, writes.Count);
        WriteGroups(record.Encoder, writes, request);
        return record.Commit();
    }

    /// <summary>Call it before the streams advance.</summary>
    public Location Committed(in PreparedTransaction prepared, LockedWrites writes)
    {
        using var record = Begin(RecordKind.Resolved, Unlimited);
        RecordBodies.WriteResolved(record.Encoder, prepared.Id, committed: true, prepared.At);
        while (prepared.IsFollower && writes.TryNext(out var head, out _))
            RecordBodies.WritePrevious(record.Encoder, head.Last);
        return record.Commit();
    }

    public void Aborted(in PreparedTransaction prepared)
    {
        using var record = Begin(RecordKind.Resolved, Unlimited);
        RecordBodies.WriteResolved(record.Encoder, prepared.Id, committed: false, prepared.At);
        record.Commit();
    }

    public void End(ReadOnlySpan<TransactionId> ids)
    {
        using var record = Begin(RecordKind.End, Unlimited);
        RecordBodies.WriteEnd(record.Encoder, ids);
        record.Commit();
    }

    /// <summary>Writes the state of a stream that was just changed if its last snapshot lies far enough back, or if the events
    /// since then are costly to load.</summary>
    public void SnapshotIfDue(StreamHead head, AggregateModel model, object state)
    {
        var hot = head.Hot!;
        if (context.Limits.SnapshotEvery == 0 || model.Dependency is not null)
            return;
        if (hot.Cost.IsHigh && !model.IsOverwritten)
            SnapshotIfWorthIt(head, model, state);
        if (head.Version - head.SnapshotVersion < context.Limits.SnapshotEvery || head.Version < hot.SnapshotDueAt)
            return;
        hot.SnapshotDueAt = head.Version + context.Limits.SnapshotEvery;
        try
        {
            var bytes = Snapshot(head, model, state, isOptional: true);
            hot.SnapshotDueAt = Math.Max(hot.SnapshotDueAt, SnapshotSpacing.Next(head.SnapshotVersion, bytes));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.TooLarge)
        {
            hot.SnapshotDueAt = Math.Max(hot.SnapshotDueAt, SnapshotSpacing.Next(head.Version, context.Limits.MaxRecordBytes));
        }
        catch (DaybookException)
        {
            // A state that cannot be written costs speed, not truth: the last snapshot and the events since are there.
        }
    }

    /// <summary>Writes the state of a stream in use, or its deletion. An optional snapshot is dropped if it is too large for the events
    /// since the last one, and any snapshot whose size is outside the given bounds.</summary>
    /// <returns>Its size in bytes.</returns>
    public int Snapshot(
        StreamHead head, AggregateModel model, object? state, bool isOptional = false, int leastBytes = 0, int mostBytes = Unlimited)
    {
        if (model.Dependency is { } dependency && !context.Tombstones.Has(head.Name))
            throw new DaybookException(ErrorCode.InvalidArgument, $"'{model.StateType}' {dependency.WhyNoSnapshot}");
        using var record = Begin(RecordKind.Snapshot);
        context.Watch.Enter(null);
        try
        {
            var fingerprint = state is null ? StoredSnapshot.DeletionFingerprint : model.Fingerprint;
            var place = SnapshotRecord.Begin(record.Encoder, head.Name, head.Version, fingerprint);
            if (state is not null)
                model.Form.Write(state, record.Encoder);
            SnapshotRecord.End(record.Encoder, place);
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw Unwritable($"The state of stream '{head.Name}'", e);
        }
        finally
        {
            context.Watch.Leave();
        }
        var bytes = context.Batches.Open.Entry.RecordBytes;
        context.Outbox.ReportSnapshotSize(head.Name, bytes);
        if (bytes < leastBytes || bytes > mostBytes || (isOptional && head.Version < SnapshotSpacing.Next(head.SnapshotVersion, bytes)))
            return bytes;
        head.NoteSnapshot(head.Version, record.Commit());
        head.Hot!.ChangedIn = context.Batches.Open.Number; // the snapshot may have gone into the entry after that of its events
        head.Hot.Cost = head.Hot.Cost.AfterSnapshot(bytes);
        return bytes;
    }

    /// <summary>The size of a state is known only once it is serialized, so attempts that fail become rarer. A state that will be
    /// stored with its head needs snapshots only for reads as of a time, and gets fewer.</summary>
    private void SnapshotIfWorthIt(StreamHead head, AggregateModel model, object state)
    {
        var (hot, worth) = (head.Hot!, head.Hot!.Cost.Worth);
        var least = head.Version - head.SnapshotVersion < SnapshotSpacing.InlineEvents && context.State.Streams.IsTracked
            && InlineStates.Suit(model, context.Limits) ? InlineState.MostBytes : 0;
        if (hot.Cost.Needed > 0 && hot.Cost.Needed < least) // it was that small at the last attempt
            return;
        hot.Cost = hot.Cost with { Needed = worth + (worth / 2) };
        try
        {
            var bytes = Snapshot(head, model, state, leastBytes: least, mostBytes: worth);
            hot.Cost = hot.Cost with { Needed = bytes < least ? bytes : Math.Max(hot.Cost.Needed, bytes) };
        }
        catch (DaybookException)
        {
            // As for any optional snapshot: the last one and the events since are there.
        }
    }

    /// <summary>The result of a failed attempt is not sealed, so a book that seals values must not record it.</summary>
    private CommandHeader HeaderOfFailure(WriteRequest request, long time, IEnumerable<StreamId>? streams)
    {
        var header = request.Header(time, context.Model.Codec.Transforms ? null : request.Result);
        if (ReceiptOf(request) is { } receipt)
            header = header with { Receipt = request.SealedReceipt ?? (receipt with { Address = null }).Text };
        return RejectionHeaders.Add(header, request.Name, streams);
    }

    /// <summary>A result needs its sources unless the record has events of each of the command's aggregates.</summary>
    private CommandHeader HeaderOf(WriteRequest request, long time, object? result, int groups)
    {
        var header = request.Header(time, result);
        if (result is not null && groups < (request.All?.Length ?? 1) && context.RecordsSources())
            header = header with { Sources = request.All is { } all ? ResultSources.TextOf(all) : ResultSources.TextOf([request.First]) };
        return ReceiptOf(request) is { } receipt ? header with { Receipt = request.SealedReceipt ?? receipt.Text } : header;
    }

    /// <summary>What may be recorded of a receipt without encryption.</summary>
    private RequestReceipt? ReceiptOf(WriteRequest request) =>
        request.Options.Receipt is not { } receipt ? null
        : receipt.Privacy == RequestPrivacy.Marked && context.Model.Codec.Transforms ? RequestReceipt.Blank
        : receipt;

    private Location Rejected(in CommandHeader header, string reason, string? detail)
    {
        using var record = Begin(RecordKind.Rejected);
        RecordBodies.WriteRejected(record.Encoder, header, reason, detail);
        return record.Commit();
    }

    private void WriteGroups(RecordEncoder encoder, LockedWrites writes, WriteRequest? request)
    {
        while (writes.TryNext(out var head, out var write))
            WriteGroup(encoder, head, write, request);
        EventRanks.Write(encoder, writes.Ranks);
    }

    /// <summary>Calls the serializer, which is user code: it may throw anything, or not return.</summary>
    private void WriteGroup(RecordEncoder encoder, StreamHead head, in StreamWrite write, WriteRequest? request)
    {
        var codec = write.Model?.Codec ?? context.Model.Codec; // without a model all are bytes
        var place = write.FirstVersion > head.Version + 1 // the events in between are only prepared
            ? EventGroup.BeginFollower(encoder, head.Name, write.FirstVersion, write.Events.Count)
            : EventGroup.Begin(encoder, head.Name, write.FirstVersion, write.Events.Count, head.Last);
        var start = encoder.Length;
        context.Watch.Enter(request);
        try
        {
            foreach (var @event in write.Events)
                codec.Write(encoder, @event);
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw Unwritable($"An event of stream '{head.Name}'", e);
        }
        finally
        {
            context.Watch.Leave();
        }
        if (head.Hot is { } hot)
            hot.Cost = hot.Cost.After(context.Batches.Open.Number, context.Batches.LedgerBytes, encoder.Length - start);
        context.Cache.Warm(head).Unmeasured += encoder.Length - start;
        EventGroup.End(encoder, place);
    }

    private static DaybookException Unwritable(string what, Exception e) =>
        new(ErrorCode.HandlerFailed, $"{what} cannot be serialized: {ExceptionText.Of(e)}", e);

    private RecordScope Begin(RecordKind kind) => Begin(kind, context.Limits.MaxRecordBytes);

    private RecordScope Begin(RecordKind kind, int maxBytes)
    {
        if (context.Batches.Open.Entry.Encoder.Length > context.Limits.BatchBytes)
            context.Seal();
        context.Batches.Open.HasVisibleRecords |= kind is not (RecordKind.Prepared or RecordKind.End);
        return new RecordScope(context.Batches.Open.Entry, kind, maxBytes);
    }
}
