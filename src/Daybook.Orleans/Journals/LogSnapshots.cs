using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Orleans.Storage;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Orleans.EventSourcing;

namespace Daybook.Orleans.Journals;

/// <summary>A place in the stream of a journaled grain.</summary>
/// <param name="Version">The version of the stream.</param>
/// <param name="ClearedAt">The version of the last <see cref="GrainLogCleared"/> up to there; 0 for none.</param>
/// <param name="Command">The command that appended the event at <paramref name="Version"/>.</param>
internal readonly record struct LogPlace(long Version, long ClearedAt, Guid Command);

/// <summary>The stored form of a snapshot.</summary>
/// <param name="At">The last event in it.</param>
/// <param name="Layout">Identifies the state's types, the fold, and the <see cref="GrainStreamOptions.SnapshotGeneration"/>.</param>
/// <param name="State">Null for a snapshot that only tells where the log was cleared.</param>
internal sealed record LogSnapshot(LogPlace At, string Layout, [property: JsonConverter(typeof(EmbeddedJsonConverter))] byte[]? State)
{
    public const string EventType = "orleans.snapshot.v1";
}

/// <summary>The snapshots of one activation's grain, in a separate stream. They are a cache: one that cannot be used is ignored.</summary>
internal sealed class LogSnapshots<TState>(
    GrainBook book, CheckedSerializer serializer, ILogConsistencyProtocolServices grain, Type grainClass)
    where TState : class, new()
{
    private const int LargeEventBytes = 128 * 1024;

    private readonly StreamId _stream = GrainStreams.SnapshotsOf(grain.GrainId);
    private (long Events, long Bytes) _since;
    private (long Bytes, long ClearedAt) _last;
    private uint _fold;
    private bool _storesStates = book.Limits.SnapshotEvery > 0;

    /// <summary>The write in flight. It never fails.</summary>
    public Task Writing { get; private set; } = Task.CompletedTask;

    /// <summary>Where an activation can start to read a log, and the state there.</summary>
    public async Task<(LogPlace At, TState State)> LoadAsync(StreamId log)
    {
        _fold = GrainFolds.Of(await book.CatalogAsync(CancellationToken.None), grainClass, typeof(TState));
        if (await LastAsync() is not { } recorded || Try(() => Parse(recorded)) is not { } snapshot)
            return (default, new TState());

        // The two streams are in different partitions, so a restored book may have a snapshot of events that it lacks.
        if (!await HasEventAsync(log, snapshot.At))
            return (default, new TState());
        _last.ClearedAt = snapshot.At.ClearedAt;
        if (snapshot.State is not { } data || Try(() => Read(data, snapshot.Layout)) is not { } state)
            return (new LogPlace(snapshot.At.ClearedAt, snapshot.At.ClearedAt, default), new TState());
        _last.Bytes = data.Length;
        return (snapshot.At, state);
    }

    /// <summary>Counts an event that was applied. A snapshot would keep personal data readable after its subject is forgotten.</summary>
    public void Count(object? body, int bytes)
    {
        _since = (_since.Events + 1, _since.Bytes + bytes);
        _storesStates &= body is null || !TypeLayout.MayHavePersonalData(body.GetType());
    }

    /// <summary>Starts to write a snapshot if one is due. A large state waits for as many bytes of events as its last snapshot had, so that
    /// snapshots add a constant share to the cost of an event. Large events need not wait for <c>SnapshotEvery</c>.</summary>
    [Unsupervised("An append that times out like any other. A failure is logged, and the deactivation waits for it.")]
    public void WriteIfDue(LogPlace at, TState state)
    {
        var isDue = _storesStates
            && _since.Bytes >= (_since.Events >= book.Limits.SnapshotEvery ? _last.Bytes : Math.Max(LargeEventBytes, 4 * _last.Bytes));
        if (!Writing.IsCompleted || (!isDue && at.ClearedAt == _last.ClearedAt))
            return;
        var snapshot = isDue ? Try(() => Take(at, state)) : null;
        _storesStates &= !isDue || snapshot is not null;
        if (snapshot is null && at.ClearedAt == _last.ClearedAt)
            return;
        (_since, _last) = (default, (snapshot?.State?.Length ?? 0, at.ClearedAt));
        Writing = WriteAsync(snapshot ?? new LogSnapshot(at, "", null));
    }

    private LogSnapshot Take(LogPlace at, TState state)
    {
        var (data, copy) = serializer.WriteExactly(state);
        return new LogSnapshot(at, LayoutOf(copy!), data);
    }

    /// <summary>Only the state that was read tells which derived types a snapshot holds.</summary>
    private TState? Read(byte[] data, string layout) =>
        serializer.Read<TState>(data) is { } state && LayoutOf(state) == layout ? state : null;

    private string LayoutOf(TState state) => $"{TypeLayout.HashOf(state)}.{book.Options.SnapshotGeneration}.{_fold:x8}";

    private static LogSnapshot? Parse(RecordedEvent recorded) =>
        recorded.Type != LogSnapshot.EventType ? null
            : JsonSerializer.Deserialize<LogSnapshot>(recorded.Data.Span, JsonSerializerOptions.Web);

    private async Task WriteAsync(LogSnapshot snapshot)
    {
        var stored = new EventData(LogSnapshot.EventType, JsonSerializer.SerializeToUtf8Bytes(snapshot, JsonSerializerOptions.Web));
        try
        {
            await book.AppendAsync(grain.GrainId, _stream, after: null, [stored], static _ => Task.FromResult(false));
        }
        catch (DaybookException e)
        {
            _storesStates &= GrainBook.MayPass(e);
            Warn(e);
        }
    }

    private async Task<bool> HasEventAsync(StreamId log, LogPlace at)
    {
        try
        {
            await foreach (var recorded in book.Book.Streams.ReadAsync(log, new StreamVersion(at.Version), ReadDirection.Backwards))
                return recorded.Version.Value == at.Version && recorded.Metadata.CommandId.Value == at.Command;
            return false;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return true;
        }
    }

    private ValueTask<RecordedEvent?> LastAsync() =>
        book.Book.Streams.ReadAsync(_stream, null, ReadDirection.Backwards).UntilTruncated().FirstOrDefaultAsync();

    private T? Try<T>(Func<T?> convert)
        where T : class
    {
        try
        {
            return convert();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            Warn(e);
            return null;
        }
    }

    private void Warn(Exception error) =>
        grain.Log(LogLevel.Warning, "A snapshot is skipped, so an activation reads more events: {0}", error.Message);
}
