using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>Folds the events of a book, stream by stream, in the order of their partitions.</summary>
/// <param name="model">The program's types.</param>
/// <param name="isProjected">Whether events matter that belong to no aggregate.</param>
/// <param name="misread">Says why an event would be read with another meaning; null if it would not.</param>
internal sealed class StoredFold(BookModel model, bool isProjected, Func<RecordedEvent, string?> misread)
{
    private readonly Dictionary<StreamId, (object? State, long Version)> _states = [];
    private readonly HashSet<StreamId> _unfolded = [];
    // by stream, an event after or beside those that are not among all events
    private readonly Dictionary<StreamId, RecordedEvent> _incomplete = [];
    private readonly HashSet<StreamId> _unfoldable = [];
    private readonly HashSet<StreamId> _withEvents = [];
    private readonly List<ReleaseFailure> _failures = [];
    private PartitionId _partition;

    public IReadOnlyList<ReleaseFailure> Failures => _failures;

    public void Add(RecordedEvent recorded)
    {
        if (recorded.Position.Partition != _partition)
        {
            _partition = recorded.Position.Partition;
            _states.Clear();
            _unfolded.Clear();
        }
        _withEvents.Add(recorded.Stream);
        foreach (var tag in recorded.Tags ?? [])
            _incomplete.TryAdd(new StreamId(tag), recorded);
        TryFold(recorded);
        CheckTags(recorded);
    }

    /// <summary>Folds the aggregates that have copies of events of others, or whose first events were truncated.
    /// The latter are made of their snapshots.</summary>
    public async Task ReadIncompleteAsync(Book book, CancellationToken cancellationToken)
    {
        foreach (var (stream, known) in _incomplete.ToArray())
        {
            if (model.AggregateOf(stream) is not { } aggregate || _unfoldable.Contains(stream))
                continue;
            _states.Remove(stream);
            _unfolded.Remove(stream);
            try
            {
                await foreach (var recorded in book.Client.Partitions
                    .ReadEventsAsync(stream, null, ReadDirection.Forwards, cancellationToken).ConfigureAwait(false))
                    TryFold(recorded);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
            {
                await ReadTruncatedAsync(book.Client, aggregate, known with { Stream = stream }, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Reads the aggregates that have no event left, only a snapshot.</summary>
    public async Task ReadSnapshotsAsync(IPartitionClient partitions, CancellationToken cancellationToken)
    {
        await foreach (var (stream, version, _) in partitions.StreamsAsync("", cancellationToken).ConfigureAwait(false))
        {
            if (_withEvents.Contains(stream) || _incomplete.ContainsKey(stream) || model.AggregateOf(stream) is not { } aggregate)
                continue;
            try
            {
                await partitions.ReadStateAsync(stream, aggregate, null, cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (!e.IsTransient)
            {
                _failures.Add(new ReleaseFailure("", stream, version, e.Message));
            }
        }
    }

    /// <summary>A tag that an event type got after the event was recorded: the aggregate that it names lacks the event,
    /// and nothing else would show it.</summary>
    private void CheckTags(RecordedEvent recorded)
    {
        var (tags, previewTags) = (new List<Target>(), new List<Target>());
        try
        {
            var (readers, data) = (model.Aggregates.FirstOrDefault()?.Tags, new EventData(recorded.Type, recorded.Data));
            readers?.Collect(data, tags);
            readers?.Collect(data, previewTags, KeyNaming.Preview);
            Target.MoveAll(tags, model.Codec.Reserved.ScopeOf(recorded.Stream));
            Target.MoveAll(previewTags, model.Codec.Reserved.ScopeOf(recorded.Stream));
        }
        catch (DaybookException)
        {
            return; // it cannot be read, which is known by now
        }
        bool IsThere(Target tag) => tag.Stream == recorded.Stream || recorded.Tags?.Contains(tag.Stream.Value) == true;
        if (previewTags.TrueForAll(IsThere))
            return;
        foreach (var stream in tags.Where(tag => !IsThere(tag)).Select(tag => tag.Stream.Value))
        {
            _failures.Add(new ReleaseFailure(recorded.Type, recorded.Stream, recorded.Version,
                $"It was recorded before its type had the tag that makes it an event of '{stream}' too, so it is missing from that " +
                "stream. Leave the type unchanged, and put the tag on a new event type."));
        }
    }

    private void TryFold(RecordedEvent recorded)
    {
        try
        {
            if (misread(recorded) is { } why)
                Fail(recorded, why);
            else if (model.AggregateOf(recorded.Stream) is { } aggregate)
                Fold(aggregate, recorded);
            else if (isProjected)
                Read(recorded);
        }
        catch (Exception e)
        {
            Fail(recorded, e.Message);
        }
    }

    private async Task ReadTruncatedAsync(BookClient book, AggregateModel aggregate, RecordedEvent known,
        CancellationToken cancellationToken)
    {
        try
        {
            await book.Partitions.ReadStateAsync(known.Stream, aggregate, null, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            Fail(known, e.Message);
        }
    }

    private void Fail(RecordedEvent recorded, string error)
    {
        _unfolded.Add(recorded.Stream);
        _unfoldable.Add(recorded.Stream);
        _failures.Add(new ReleaseFailure(recorded.Type, recorded.Stream, recorded.Version, error));
    }

    private void Fold(AggregateModel aggregate, RecordedEvent recorded)
    {
        var (state, version) = _states.GetValueOrDefault(recorded.Stream);
        if (recorded.Version.Value != version + 1 && _unfolded.Add(recorded.Stream))
            _incomplete.TryAdd(recorded.Stream, recorded);
        if (_unfolded.Contains(recorded.Stream))
        {
            Read(recorded);
            return;
        }
        var isFolded = aggregate.TryFold(ref state, recorded);
        _states[recorded.Stream] = (state, recorded.Version.Value);
        if (!isFolded && model.Codec.ChangesState(recorded.Type))
            throw new DaybookException(ErrorCode.UnknownType,
                $"'{aggregate.StateType}' has no method {(state is null ? "Create" : "Apply")} for it, so the state would be built " +
                "without this event.");
    }

    private void Read(RecordedEvent recorded)
    {
        if (!model.Codec.IsIgnored(recorded.Type))
            model.Codec.Read(recorded.Type, recorded.Data.Span);
    }
}
