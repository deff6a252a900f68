using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook;

/// <summary>The body of an event that replaces a document.</summary>
/// <param name="Kept">The state, in the form in which states are kept; null if the aggregate has none.</param>
internal sealed record LoadedState(object? Kept);

/// <summary>Loads the aggregates of one type for a <see cref="StateReload"/>.</summary>
internal sealed class StateSource(CurrentModel models, Type state) : IStateSource
{
    private static readonly EventMetadata s_noCommand = new() { CommandId = default, Time = default };

    public string Prefix => $"{models.Now.Aggregate(state).Category}/";

    public bool Has(StreamId stream) =>
        models.Now.AggregateOf(stream)?.StateType == state && !models.Tenants.IsDeleted(stream) && !models.Tombstones.Has(stream.Value);

    public async ValueTask<ProjectedEvent> LoadAsync(
        IPartitionClient owners, StreamId stream, bool isOwned, CancellationToken cancellationToken)
    {
        var aggregate = models.Now.Aggregate(state);
        var (version, kept) = (isOwned ? null : await TryFoldAsync(owners, stream, aggregate, cancellationToken).ConfigureAwait(false))
            ?? await ReadAsync(owners, stream, aggregate, cancellationToken).ConfigureAwait(false);
        var reserved = aggregate.Codec.Reserved;
        var recorded = new RecordedEvent(stream, version, new Position(owners.Map.Of(stream), default), "state", default, s_noCommand);
        return new(new LoadedState(kept), TenantEvents.WithTenant(recorded, null, reserved)) { AllowedPrefixes = reserved.AllowedPrefixes };
    }

    private static async ValueTask<(StreamVersion, object?)> ReadAsync(
        IPartitionClient owners, StreamId stream, AggregateModel aggregate, CancellationToken cancellationToken)
    {
        var (version, current) = await owners.ReadStateAsync(stream, aggregate, at: null, cancellationToken).ConfigureAwait(false);
        return (version, aggregate.Form.Keep(current));
    }

    /// <returns>Null if its first events are gone. The book has then refused any release that would fold it differently.</returns>
    private static async ValueTask<(StreamVersion, object?)?> TryFoldAsync(
        IPartitionClient owners, StreamId stream, AggregateModel aggregate, CancellationToken cancellationToken)
    {
        var version = StreamVersion.None;
        object? kept = null;
        try
        {
            await foreach (var recorded in owners.ReadEventsAsync(stream, new(1), ReadDirection.Forwards, cancellationToken)
                .ConfigureAwait(false))
            {
                await aggregate.Codec.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
                kept = EventStreamReader.Fold(aggregate, kept, recorded, watch: null);
                version = recorded.Version;
            }
            return (version, kept);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
    }
}
