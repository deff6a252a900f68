using System.Runtime.CompilerServices;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Reads and folds single streams out of a partition's journal.</summary>
internal sealed class EventStreamReader(PartitionId partition, JournalReader journal)
{
    private const int PageEvents = 256;
    private const int PageBytes = 1024 * 1024;

    /// <summary>Is told of snapshots that other code has made; null if nobody needs to know.</summary>
    public IOutdatedSnapshots? Outdated { get; init; }

    /// <summary>Returns the streams whose stored states are being replaced; null for none.</summary>
    public Func<IStaleStates?> Stale { get; init; } = static () => null;

    /// <summary>Lets histories be read in batches; null to follow each stream's chain one record at a time.</summary>
    public IStreamPlaces? Places { get; set; }

    /// <summary>The events of a stream from a version down to the first.</summary>
    public async IAsyncEnumerable<RecordedEvent> BackwardsAsync(
        string stream, StreamView view, long from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var slice in ChainOf(stream).BackwardsAsync(Last(view), from, cancellationToken).ConfigureAwait(false))
        {
            foreach (var recorded in slice.Events(partition).Reverse())
            {
                if (recorded.Version.Value <= from)
                    yield return recorded;
            }
        }
    }

    /// <summary>The events of a stream from a version up to the last.</summary>
    public IAsyncEnumerable<RecordedEvent> ForwardsAsync(string stream, StreamView view, long from, CancellationToken cancellationToken) =>
        ForwardsAsync(ChainOf(stream), view, from, view.Version, cancellationToken);

    /// <summary>The events of a stream from one version up to another.</summary>
    public IAsyncEnumerable<RecordedEvent> ForwardsAsync(
        string stream, StreamView view, long from, long to, CancellationToken cancellationToken) =>
        ForwardsAsync(ChainOf(stream), view, from, to, cancellationToken);

    /// <summary>The events from a version on, where a participant's have the position of their prepared record.</summary>
    public async IAsyncEnumerable<RecordedEvent> ByCommandAsync(
        string stream, StreamView view, long from, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var records = new RecordReader(journal) { MostBefore = 0 };
        await foreach (var slice in ChainOf(stream).ForwardsAsync(Last(view), from, view.Version, cancellationToken).ConfigureAwait(false))
        {
            var offset = slice.PreparedAt is { } at
                ? await records.OffsetOfAsync(at, cancellationToken).ConfigureAwait(false)
                : slice.Offset;
            foreach (var recorded in (slice with { Offset = offset }).Events(partition).Where(each => each.Version.Value >= from))
                yield return recorded;
        }
    }

    /// <summary>
    /// The state after <paramref name="version"/> events, in the form in which states are kept; from the snapshot if it helps. A snapshot
    /// of another shape or fold, one of an unknown fold, and one that cannot be read are passed over while the events are there.
    /// </summary>
    /// <exception cref="DaybookException">An event cannot be read or folded; the message names it.</exception>
    public async ValueTask<object?> FoldAsync(
        string stream, StreamView view, AggregateModel model, long version, CancellationToken cancellationToken, FoldWatch? watch = null)
    {
        if (view.Inline is { } inline && inline.Version <= version && Read(stream, model, inline, watch) is { } small)
            return inline.Version == version ? small : (await FoldFromAsync(small, inline.Version).ConfigureAwait(false)).State;
        if (model.IsOverwritten && version > 0
            && await FoldLastWriteAsync(stream, view, model, version, watch, cancellationToken).ConfigureAwait(false) is { } written)
            return written;
        var usesSnapshots = model.Dependency is null && model.Form.IsStored;
        var stale = Stale(); // before the read: it is withdrawn when the snapshot has been replaced
        if (await SnapshotAsync(view, version, cancellationToken).ConfigureAwait(false) is not { } stored)
            return Report(await FoldFromAsync(null, 0).ConfigureAwait(false), 0);
        if (stale?.IsStale(stream) == true)
            stored = await stale.RenewAsync(stream, view, stored, cancellationToken).ConfigureAwait(false);
        var isTrusted = model.Trusts(stored.Fingerprint);
        if (isTrusted && usesSnapshots && Read(stream, model, stored, watch) is { } state)
            return Report(await FoldFromAsync(state, view.SnapshotVersion).ConfigureAwait(false), stored.State.Length);
        try
        {
            var (refolded, _) = await FoldFromAsync(null, 0).ConfigureAwait(false);
            if (!isTrusted && !stored.IsDeletion && usesSnapshots && version == view.Version)
                Outdated?.Refolded(stream, view, model, stored.Fingerprint);
            return refolded;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Truncated && stored.IsDeletion)
        {
            return (await FoldFromAsync(null, view.SnapshotVersion).ConfigureAwait(false)).State;
        }
        // An earlier release served this aggregate from its snapshot, so events before it that no longer fold must not break it now.
        catch (DaybookException e) when (e.Code is ErrorCode.Truncated
            || (!e.IsTransient && !isTrusted && usesSnapshots && model.FoldOf(stored.Fingerprint) is { } fold && model.Fold.MayMatch(fold)))
        {
            if (model.FoldOf(stored.Fingerprint) is null) // the snapshot may be of a release that started after this process
                await model.Codec.Guards.RefreshAsync(cancellationToken).ConfigureAwait(false);
            var only = ReadFaithful(stream, model, stored, watch)
                ?? throw (e.Code is ErrorCode.Truncated ? Unreadable(stream, view, model, stored, e) : e);
            only = model.Stamped(only, new StreamId(stream), view.SnapshotVersion);
            var (continued, _) = await FoldFromAsync(only, view.SnapshotVersion).ConfigureAwait(false);
            if (!isTrusted)
                Outdated?.Kept(stream, model, stored.Fingerprint, e);
            return continued;
        }

        ValueTask<(object? State, LoadCost Cost)> FoldFromAsync(object? start, long folded) =>
            FoldAsync(stream, view, model, start, folded, version, watch, cancellationToken);

        object? Report((object? State, LoadCost Cost) load, int snapshotBytes)
        {
            if (usesSnapshots && version == view.Version && (load.Cost with { Needed = snapshotBytes }).IsHigh)
                Outdated?.Costly(stream, view, model, load.Cost);
            return load.State;
        }
    }

    /// <summary>The state in the snapshot of a view; null if there is none that the model can use as it is.</summary>
    public async ValueTask<object?> TrustedSnapshotAsync(
        string stream, StreamView view, AggregateModel model, FoldWatch? watch, CancellationToken cancellationToken) =>
        model.Dependency is null && model.Form.IsStored
        && await SnapshotAsync(view, view.Version, cancellationToken).ConfigureAwait(false) is { } stored
        && model.Trusts(stored.Fingerprint)
            ? Read(stream, model, stored, watch)
            : null;

    /// <summary>The state that is stored with a head; null if it cannot be read.</summary>
    public static object? Read(string stream, AggregateModel model, in InlineState inline, FoldWatch? watch) =>
        Read(stream, model, new StoredSnapshot(inline.Fingerprint, inline.Bytes.ToArray()), watch);

    /// <summary>The error of a fold if the stream has lost its first event and its snapshot cannot replace it. Folds nothing.</summary>
    public async ValueTask<DaybookException?> WhyUnreadableAsync(
        string stream, StreamView view, AggregateModel model, CancellationToken cancellationToken)
    {
        if (await SnapshotAsync(view, view.Version, cancellationToken).ConfigureAwait(false) is not { IsDeletion: false } snapshot
            || model.FoldOf(snapshot.Fingerprint) is not null || ReadFaithful(stream, model, snapshot, null) is not null)
            return null;
        return await WhyIncompleteAsync(stream, view, cancellationToken).ConfigureAwait(false) is { } truncated
            ? Unreadable(stream, view, model, snapshot, truncated)
            : null;
    }

    /// <summary>Whether a stream has lost its first event, so that its state can come only from its snapshot.</summary>
    public async ValueTask<bool> DependsOnSnapshotAsync(string stream, StreamView view, CancellationToken cancellationToken) =>
        await WhyIncompleteAsync(stream, view, cancellationToken).ConfigureAwait(false) is not null
        && await SnapshotAsync(view, view.Version, cancellationToken).ConfigureAwait(false) is { IsDeletion: false };

    private async ValueTask<DaybookException?> WhyIncompleteAsync(string stream, StreamView view, CancellationToken cancellationToken)
    {
        try
        {
            await ForwardsAsync(stream, view, 1, 1, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Truncated)
        {
            return e;
        }
    }

    /// <summary>A state to be used, of one that is kept.</summary>
    /// <exception cref="DaybookException">It cannot be read; the message names the stream.</exception>
    public static object? Open(string stream, StateForm form, object kept, FoldWatch watch)
    {
        watch.Enter(stream);
        try
        {
            return form.Open(kept);
        }
        catch (Exception e)
        {
            throw new DaybookException(e is DaybookException d ? d.Code : ErrorCode.HandlerFailed,
                $"The stored state of stream '{stream}' cannot be read: {ExceptionText.Of(e)}", e);
        }
        finally
        {
            watch.Leave();
        }
    }

    /// <summary>The state of an aggregate that <see cref="AggregateModel.IsOverwritten"/>, from its last event that creates one.</summary>
    /// <returns>Null if there is none since the snapshot, or it was deleted.</returns>
    private async ValueTask<object?> FoldLastWriteAsync(
        string stream, StreamView view, AggregateModel model, long version, FoldWatch? watch, CancellationToken cancellationToken)
    {
        var later = new Stack<RecordedEvent>();
        try
        {
            await foreach (var recorded in BackwardsAsync(stream, view, version, cancellationToken).ConfigureAwait(false))
            {
                var state = await FoldAsync(model, null, [recorded], watch, isPrivate: true, cancellationToken).ConfigureAwait(false);
                if (state is not null)
                    return await FoldAsync(model, state, [.. later], watch, isPrivate: true, cancellationToken).ConfigureAwait(false);
                later.Push(recorded);
                if (recorded.Version.Value == view.SnapshotVersion || later.Count == PageEvents)
                    break;
            }
            return null;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Truncated or ErrorCode.Corrupted)
        {
            return null;
        }
    }

    /// <summary>Continues a state that was just read, and so is changed in place.</summary>
    private async ValueTask<(object? State, LoadCost Cost)> FoldAsync(
        string stream, StreamView view, AggregateModel model, object? state, long folded, long version, FoldWatch? watch,
        CancellationToken cancellationToken)
    {
        var (chain, page, bytes, pageStart) = (ChainOf(stream), new List<RecordedEvent>(), 0L, 0L);
        await foreach (var recorded in ForwardsAsync(chain, view, folded + 1, version, cancellationToken).ConfigureAwait(false))
        {
            page.Add(recorded);
            if ((bytes += recorded.Data.Length) - pageStart < PageBytes && page.Count < PageEvents)
                continue;
            state = await FoldAsync(model, state, page, watch, isPrivate: true, cancellationToken).ConfigureAwait(false);
            (page, pageStart) = ([], bytes);
        }
        state = await FoldAsync(model, state, page, watch, isPrivate: true, cancellationToken).ConfigureAwait(false);
        return (state, LoadCost.Of(chain.Reads, bytes));
    }

    private async IAsyncEnumerable<RecordedEvent> ForwardsAsync(
        StreamChain chain, StreamView view, long from, long to, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var slice in chain.ForwardsAsync(Last(view), from, to, cancellationToken).ConfigureAwait(false))
        {
            foreach (var recorded in slice.Events(partition))
            {
                if (recorded.Version.Value >= from && recorded.Version.Value <= to)
                    yield return recorded;
            }
        }
    }

    /// <summary>The newest snapshot; null when there is none that helps.</summary>
    private async ValueTask<StoredSnapshot?> SnapshotAsync(StreamView view, long version, CancellationToken cancellationToken)
    {
        if (view.Snapshot.IsNone || view.SnapshotVersion > version)
            return null;
        try
        {
            return await new RecordReader(journal).ReadSnapshotAsync(view.Snapshot, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted)
        {
            return null;
        }
    }

    private static object? Read(string stream, AggregateModel model, StoredSnapshot snapshot, FoldWatch? watch)
    {
        watch?.Enter(stream);
        try
        {
            return model.Form.ReadKept(snapshot.State, isVerified: model.Trusts(snapshot.Fingerprint));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
        finally
        {
            watch?.Leave();
        }
    }

    /// <summary>A snapshot that is not trusted, if the present shape of the state loses nothing of it.</summary>
    private static object? ReadFaithful(string stream, AggregateModel model, StoredSnapshot snapshot, FoldWatch? watch)
    {
        watch?.Enter(stream);
        try
        {
            if (!model.CanReplaceEvents(snapshot.State, snapshot.Fingerprint))
                return null;
        }
        finally
        {
            watch?.Leave();
        }
        return Read(stream, model, snapshot, watch);
    }

    private static DaybookException Unreadable(
        string stream, StreamView view, AggregateModel model, StoredSnapshot snapshot, DaybookException truncated) =>
        new(ErrorCode.Truncated,
        $"The state of stream '{stream}' cannot be rebuilt: its first events were truncated, and its snapshot " +
        $"at version {view.SnapshotVersion} " + (model.Form.WhyUnstored is { } why
            ? $"does not restore all of '{model.StateType}'. {why}"
            : $"was written with another shape of '{model.StateType}' than the program has now. Restore the previous members of the " +
                $"type, or read the book with the program that wrote it.{model.Form.Explain(snapshot.State.Span, snapshot.Fingerprint)}"),
        truncated);

    /// <summary>The state after more events. What the transform needs for them is loaded together. The given state is copied once,
    /// unless it is private: the caller's own result, which nobody else has seen.</summary>
    /// <inheritdoc cref="Fold" path="/exception"/>
    public static async ValueTask<object?> FoldAsync(AggregateModel model, object? state, List<RecordedEvent> events, FoldWatch? watch,
        bool isPrivate, CancellationToken cancellationToken)
    {
        var start = state;
        if (events.Count > 1 || model.Codec.Guards.IsFollowing)
            await model.Codec.PrepareAsync(events, cancellationToken).ConfigureAwait(false);
        foreach (var recorded in events)
        {
            await model.Codec.Transform.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false); // a key may have been evicted
            state = Fold(model, state, recorded, watch, isPrivate || state != start);
        }
        return state;
    }

    /// <summary>The state after one more event, both in the form in which states are kept.</summary>
    /// <exception cref="DaybookException">The event cannot be read or folded; the message names it.</exception>
    public static object? Fold(AggregateModel model, object? state, RecordedEvent recorded, FoldWatch? watch, bool isPrivate = false)
    {
        watch?.Enter(recorded);
        try
        {
            var before = state;
            model.TryFold(ref state, recorded, isPrivate);
            if (model.Dependency is not null)
                model.Codec.Transform.Folded(model, recorded.Stream, before, state, new EventData(recorded.Type, recorded.Data));
            return state;
        }
        catch (Exception e)
        {
            MaskedErrors.Note(e, text => model.Codec.Transform.Redact(recorded, text));
            throw new DaybookException(e is DaybookException d ? d.Code : ErrorCode.HandlerFailed,
                $"Event {recorded.Version} ('{recorded.Type}') of stream '{recorded.Stream}' cannot be folded: {ExceptionText.Of(e)}",
                MaskedErrors.Of(e));
        }
        finally
        {
            watch?.Leave();
        }
    }

    private StreamChain ChainOf(string stream) => new(journal, stream, Places);

    private static StreamMark Last(StreamView view) => new(view.Last, view.Version);
}
