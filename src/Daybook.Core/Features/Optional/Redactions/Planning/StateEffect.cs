using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Finds out what a redaction does to the state of an aggregate.</summary>
/// <param name="plan">The redaction.</param>
/// <param name="stream">The stream of the aggregate.</param>
/// <param name="model">Its model.</param>
internal sealed class StateEffect(RedactionPlan plan, StreamId stream, AggregateModel model)
{
    private readonly UniqueRule[] _unique = (model.Constraint as UniqueProperties)?.Rules ?? [];

    /// <summary>The members of the current state that change.</summary>
    public List<string> ChangedMembers { get; } = [];

    /// <summary>Whether the stored state has a doubtful match.</summary>
    public bool HasDoubts { get; private set; }

    /// <summary>Where an old value may stay.</summary>
    public SortedSet<string> Remains { get; } = new(StringComparer.Ordinal);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the redacted events cannot be folded, or would change a
    /// unique value.</exception>
    public async ValueTask<object?> RunAsync(IPartitionClient partitions, FoldWatch watch, CancellationToken cancellationToken)
    {
        try
        {
            await FoldAsync(partitions, watch, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (SnapshotRedaction.IsLasting(e))
        {
            Remains.Add($"The state of '{stream}' cannot be folded from its first event. The old values are replaced in its snapshots, " +
                "but anything that was computed from them stays.");
            await MaskAsync(partitions, cancellationToken).ConfigureAwait(false);
        }
        return null;
    }

    private async ValueTask FoldAsync(IPartitionClient partitions, FoldWatch watch, CancellationToken cancellationToken)
    {
        var (before, after, isBroken) = (default(object), default(object), false);
        var events = partitions.ReadEventsAsync(stream, null, ReadDirection.Forwards, cancellationToken);
        await foreach (var stored in events.ConfigureAwait(false))
        {
            await model.Codec.PrepareAsync(stored, cancellationToken).ConfigureAwait(false);
            var redacted = plan.Redact(stored);
            isBroken = isBroken || !TryFold(ref before, stored, watch);
            try
            {
                after = EventStreamReader.Fold(model, after, redacted, watch, isPrivate: true);
            }
            catch (DaybookException e) when (!isBroken && !e.IsTransient)
            {
                throw Unreadable(e);
            }
        }
        if (isBroken)
            ChangedMembers.Add("(all, since it cannot be folded now)");
        else
            Compare(model.Form.Open(before), model.Form.Open(after));
    }

    private async ValueTask MaskAsync(IPartitionClient partitions, CancellationToken cancellationToken)
    {
        try
        {
            var (_, state) = await partitions.ReadStateAsync(stream, model, null, cancellationToken).ConfigureAwait(false);
            var stored = state is null ? [] : model.Form.Serialized(state).ToArray();
            var events = partitions.KeptEventsAsync(stream, cancellationToken);
            var check = await new KeptValues(plan, model.Codec)
                .CheckOfStateAsync(stream.Value, long.MaxValue, events, cancellationToken).ConfigureAwait(false);
            var masked = plan.Old.Mask(stored, Reach.All, check);
            HasDoubts = check.HasDoubts;
            if (masked is not null)
                Compare(state, Read(masked));
            if (JsonValues.Read(masked ?? stored)?.Exists(plan.Old.AreIn) == true)
                Remains.Add($"The stored state of '{stream}' keeps an old value in a name, or where it may not be a copy.");
        }
        catch (DaybookException e) when (SnapshotRedaction.IsLasting(e))
        {
            // It has no state that could change.
        }
    }

    private object Read(byte[] masked)
    {
        try
        {
            return model.Form.Read(masked);
        }
        catch (DaybookException e)
        {
            throw Unreadable(e);
        }
    }

    /// <summary>A redaction may mend an event that cannot be folded.</summary>
    private bool TryFold(ref object? state, RecordedEvent stored, FoldWatch watch)
    {
        try
        {
            state = EventStreamReader.Fold(model, state, stored, watch, isPrivate: true);
            return true;
        }
        catch (DaybookException e) when (SnapshotRedaction.IsLasting(e))
        {
            return false;
        }
    }

    private void Compare(object? before, object? after)
    {
        if (ChangedUnique(before, after) is { } rule)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The redaction would change the [Unique] value {rule.Property} of '{stream}' without claiming the new one. First send a " +
                "command that changes or clears that value, and then redact the event.");
        var (old, now) = (ValuesOf(before), ValuesOf(after));
        ChangedMembers.AddRange(old.Except(now).Concat(now.Except(old)).Select(value => value.Member).Distinct());
    }

    private List<(string Member, string Pointer, string Text)> ValuesOf(object? state)
    {
        var bytes = state is null ? [] : model.Form.Serialized(state);
        return JsonValues.Read(bytes)?.FindAll(token => token.IsValue)
            .ConvertAll(token => (token.Path.FirstOrDefault() ?? "(all)", token.Pointer, token.Text))
            ?? [("(all)", "", Convert.ToBase64String(bytes))];
    }

    private UniqueRule? ChangedUnique(object? before, object? after) =>
        Array.Find(_unique, rule => rule.ValueOf(before, out _) != rule.ValueOf(after, out _));

    private DaybookException Unreadable(DaybookException why) => new(ErrorCode.InvalidArgument,
        $"After the redaction, the state of '{stream}' could not be loaded. Choose another replacement. {plan.Old.Hide(why.Message)}");
}
