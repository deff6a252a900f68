using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Makes the snapshots of one stream that its redacted events lead to. Where the events cannot be folded, because the first were deleted,
/// it replaces the old values in the snapshot instead. It continues from its last fold, so it has one user at a time.
/// </summary>
/// <param name="plan">The redaction.</param>
/// <param name="context">The partition of the stream.</param>
/// <param name="stream">The stream.</param>
internal sealed class SnapshotRedaction(RedactionPlan plan, RemovalContext context, string stream)
{
    private readonly long _first = plan.Events.Where(patch => patch.Stream == stream).Min(patch => (long?)patch.Version) ?? 0;
    private readonly KeptValues _kept = new(plan, context.Host.Services.Models.Now.Codec);
    private (AggregateModel? Model, object? State, long Version) _folded;
    private bool _isUnfoldable;

    /// <summary>Whether an error means that events cannot be folded, however often it is tried.</summary>
    public static bool IsLasting(DaybookException error) =>
        error.Code is ErrorCode.Truncated or ErrorCode.HandlerFailed or ErrorCode.UnknownType or ErrorCode.Corrupted;

    /// <param name="view">The stream, at the version of the snapshot or later.</param>
    /// <param name="version">The version of the snapshot.</param>
    /// <param name="stored">The snapshot.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask<StoredSnapshot> RenewAsync(
        StreamView view, long version, StoredSnapshot stored, CancellationToken cancellationToken)
    {
        if (version >= _first && await TryFoldAsync(view, version, cancellationToken).ConfigureAwait(false) is { } folded)
            return folded;
        if (version < _first || plan.Old.Mask(stored.State.Span, Reach.All, CopyCheck.None) is null)
            return stored;

        // A read through the partition would wait for the stream's lock, whose holder may be waiting for this state.
        var events = context.Owner.Reads.Streams.BackwardsAsync(stream, view, view.Version, cancellationToken).UntilTruncated();
        var check = await _kept.CheckOfStateAsync(stream, version, events, cancellationToken).ConfigureAwait(false);
        return plan.Old.Mask(stored.State.Span, Reach.All, check) is { } masked ? stored with { State = masked } : stored;
    }

    /// <summary>A state with a dependency may have decrypted personal data, and must not be stored.</summary>
    private async ValueTask<StoredSnapshot?> TryFoldAsync(StreamView view, long version, CancellationToken cancellationToken)
    {
        var services = context.Host.Services;
        if (_isUnfoldable || services.Models.Now.AggregateOf(new StreamId(stream)) is not { Dependency: null, Form.IsStored: true } model)
            return null;
        try
        {
            var state = (byte[]?)await FoldWatch.RunAsync(services.Scheduler, services.Time, services.Limits.HandlerTimeout,
                watch => FoldAsync(view, model, version, watch, cancellationToken)).ConfigureAwait(false);
            return state?.Length <= services.Limits.MaxRecordBytes ? new StoredSnapshot(model.Fingerprint, state) : null;
        }
        catch (DaybookException e) when (IsLasting(e))
        {
            _isUnfoldable = true;
            return null;
        }
    }

    private async ValueTask<object?> FoldAsync(
        StreamView view, AggregateModel model, long version, FoldWatch watch, CancellationToken cancellationToken)
    {
        var (_, state, folded) = _folded.Model == model && _folded.Version <= version ? _folded : default;
        _folded = default; // a failure may leave the state half changed
        if (folded < version)
        {
            var events = context.Owner.Reads.Streams.ForwardsAsync(stream, view, folded + 1, version, cancellationToken);
            await foreach (var recorded in events.ConfigureAwait(false))
            {
                state = await EventStreamReader.FoldAsync(model, state, [plan.Redact(recorded)], watch, isPrivate: true, cancellationToken)
                    .ConfigureAwait(false);
            }
        }
        _folded = (model, state, version);
        return state is not null && model.Form.IsCopiedToFold(state) ? Serialize(model, state, watch) : null;
    }

    private byte[]? Serialize(AggregateModel model, object state, FoldWatch watch)
    {
        using var written = new RecordEncoder();
        watch.Enter(stream);
        try
        {
            model.Form.Write(state, written);
            var bytes = written.WrittenSpan.ToArray();
            return model.Form.IsFaithful(bytes) ? bytes : null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
        finally
        {
            watch.Leave();
        }
    }
}
