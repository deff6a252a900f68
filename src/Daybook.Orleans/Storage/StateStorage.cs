using System.Globalization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Daybook.Orleans.Storage;

/// <summary>Keeps each persistent state in a stream. A write is an event with the whole state, and the ETag is the stream's
/// version.</summary>
internal sealed class StateStorage(
    string provider, GrainBook book, CheckedSerializer serializer, IActivatorProvider activators, StorageRefusals refusals)
    : IGrainStorage
{
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken) =>
        refusals.Watch(LoadAsync(stateName, grainId, grainState, cancellationToken), grainId, grainState);

    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken) =>
        refusals.Watch(StoreAsync(stateName, grainId, grainState, cancellationToken), grainId, grainState);

    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        grainState.ETag = string.IsNullOrEmpty(grainState.ETag)
            ? await ETagOfMissingAsync(GrainStreams.StateOf(grainId, stateName, provider), cancellationToken)
            : await AppendAsync(grainId, stateName, grainState.ETag, new GrainStateCleared(stateName), cancellationToken);
        (grainState.State, grainState.RecordExists) = (New<T>(), false);
    }

    private async Task LoadAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var stored = await ReadAsync(GrainStreams.StateOf(grainId, stateName, provider), cancellationToken);
        var data = stored.State?.Data;
        var state = data is null ? default : Deserialize<T>(stored.Stream, data);
        (grainState.State, grainState.ETag, grainState.RecordExists) = (state ?? New<T>(), ETagOf(stored.Version), data is not null);
    }

    private async Task StoreAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        if (grainState.State is { } state && TypeLayout.PersonalMemberIn(state) is { } marked)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{marked}' is marked as personal data, but a persistent state cannot be encrypted, so it was not stored. Keep that " +
                "data in an aggregate, or in [EventType] events of a grain with Daybook's log-consistency provider. Or remove the mark.");

        // Before the first await, as another call of the grain may change the state afterwards.
        var written = new GrainStateWritten(stateName, serializer.Write(grainState.State).Data);
        grainState.ETag = await AppendAsync(grainId, stateName, grainState.ETag, written, cancellationToken);
        grainState.RecordExists = true;
    }

    /// <summary>The ETag of a state that was never written, or was cleared.</summary>
    private async Task<string?> ETagOfMissingAsync(StreamId stream, CancellationToken cancellationToken)
    {
        var stored = await ReadAsync(stream, cancellationToken);
        return stored.State?.Data is null ? ETagOf(stored.Version) : throw Stale(stream, stored.Version, null);
    }

    private Task<Aggregate<StoredGrainState>> ReadAsync(StreamId stream, CancellationToken cancellationToken) => GrainBook.RetryAsync(
        () => book.Book.ReadAsync<StoredGrainState>(GrainStreams.KeyOf(stream), null, cancellationToken), book.Briefly());

    /// <returns>The new ETag.</returns>
    private async Task<string?> AppendAsync(GrainId grain, string stateName, string? etag, object @event, CancellationToken token)
    {
        var (stream, version) = (GrainStreams.StateOf(grain, stateName, provider), 0L);
        if (!string.IsNullOrEmpty(etag) && !long.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out version))
            throw Stale(stream, (await ReadAsync(stream, token)).Version, etag);
        var stored = (await book.CatalogAsync(token)).Encode(@event);
        token.ThrowIfCancellationRequested();
        var outcome = await book.AppendAsync(grain, stream, version, [stored], book.Briefly());
        return outcome.IsWritten ? ETagOf(outcome.Version) : throw Stale(stream, outcome.Version, etag);
    }

    private T? Deserialize<T>(StreamId stream, byte[] data)
    {
        try
        {
            return serializer.Read<T>(data);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new DaybookException(ErrorCode.Corrupted,
                $"The state in '{stream}' cannot be read as a '{typeof(T)}'. Use the type and the grain storage serializer that wrote " +
                $"it. {e.Message}", e);
        }
    }

    private T New<T>() => activators.GetActivator<T>().Create();

    private static string? ETagOf(StreamVersion version) => version.Value == 0 ? null : version.ToString();

    private static InconsistentStateException Stale(StreamId stream, StreamVersion actual, string? etag) => new(
        $"The state in '{stream}' has the ETag {ETagOf(actual) ?? "null"}, not {etag ?? "null"}. Nothing was written; read it again.",
        ETagOf(actual), etag);
}
