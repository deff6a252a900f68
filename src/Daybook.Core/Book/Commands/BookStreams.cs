using System.Runtime.CompilerServices;
using Daybook.Core.Consumers;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>The event store of a book.</summary>
internal sealed class BookStreams(CurrentModel models, IPartitionClient partitions, BookReader reader, TransactionReaders transactions,
    NamedSubscriptions subscriptions, int maxRecordBytes, CommandTelemetry telemetry, WaitedReplies replies)
    : IEventStore, ITransactionStore
{
    public ValueTask<Outcome> AppendAsync(
        StreamId stream,
        ExpectedVersion expected,
        ReadOnlyMemory<EventData> events,
        CommandId id,
        CommandOptions? options = null,
        CancellationToken cancellationToken = default) => replies.NamedFor(options = CallerDefaults.Fill(options)) is { Count: > 0 } names
        ? replies.SendAsync(names,
            static sent => sent.store.AppendAsync(sent.stream, sent.expected, sent.events, sent.id, sent.options, sent.token),
            (store: this, stream, expected, events, id, options: (options ?? new()) with { WaitFor = [] }, token: cancellationToken),
            cancellationToken)
        : telemetry.IsOn ? AppendTracedAsync(stream, expected, events, id, options, cancellationToken)
        : AppendPlainAsync(stream, expected, events, id, options, cancellationToken);

    private ValueTask<Outcome> AppendTracedAsync(StreamId stream, ExpectedVersion expected, ReadOnlyMemory<EventData> events, CommandId id,
        CommandOptions? options, CancellationToken token) =>
        telemetry.SendAsync(CommandTelemetry.Append, id,
            static sent => sent.store.AppendPlainAsync(sent.stream, sent.expected, sent.events, sent.id, sent.options, sent.token),
            (store: this, stream, expected, events, id, options, token));

    private ValueTask<Outcome> AppendPlainAsync(StreamId stream, ExpectedVersion expected, ReadOnlyMemory<EventData> events, CommandId id,
        CommandOptions? options, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<Outcome>(cancellationToken);
        if (FormerIds.Of(id) is { } former)
            return AppendAsync(former, stream, expected, events, id, options, cancellationToken);
        try
        {
            var given = RequestCheck.Command(id, options);
            RequestCheck.Stream(stream);
            RequestCheck.Events(events.Span, maxRecordBytes);
            return partitions.SendAsync(AppendRequest.For(models.Now, stream, expected, events.Span, id, given), cancellationToken);
        }
        catch (LoadNeededException needed)
        {
            return AppendAsync(needed, stream, expected, events, id, options, cancellationToken);
        }
        catch (DaybookException e)
        {
            return new RecordedOutcomes(models, partitions).OfAppendAsync(e, stream, events, id, options, cancellationToken);
        }
    }

    /// <summary>Appends under the id that earlier releases gave the request, if its tenant has used that id.</summary>
    private async ValueTask<Outcome> AppendAsync(FormerId former, StreamId stream, ExpectedVersion expected,
        ReadOnlyMemory<EventData> events, CommandId id, CommandOptions? options, CancellationToken cancellationToken)
    {
        FormerIds.Clear();
        var isUsed = await new RecordedOutcomes(models, partitions).HasUsedAsync(stream, events, former, options, cancellationToken)
            .ConfigureAwait(false);
        return await AppendPlainAsync(stream, expected, events, isUsed ? former.Id : id, options, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Appends once what the transform needs is loaded.</summary>
    private async ValueTask<Outcome> AppendAsync(
        LoadNeededException needed, StreamId stream, ExpectedVersion expected, ReadOnlyMemory<EventData> events, CommandId id,
        CommandOptions? options, CancellationToken cancellationToken)
    {
        if (models.Tenants.IsDeleted(stream)) // the load would create a key for it
            throw ClosedTenants.Deleted();
        await LoadNeededException.LoadAsync([needed], cancellationToken).ConfigureAwait(false);
        return await AppendPlainAsync(stream, expected, events, id, options, cancellationToken).ConfigureAwait(false);
    }

    public async IAsyncEnumerable<RecordedEvent> ReadAsync(
        StreamId stream,
        StreamVersion? from = null,
        ReadDirection direction = ReadDirection.Forwards,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        RequestCheck.Stream(stream);
        if (!Enum.IsDefined(direction))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{direction} is not a valid read direction. Read forwards or backwards.");
        var isAbsent = from is null;
        var decoder = new StreamDecoder(models);
        for (var session = reader.NewSession(ReadKind.Stream); session.TryBegin();)
        {
            await foreach (var recorded in partitions.ReadEventsAsync(stream, from, direction, cancellationToken).ConfigureAwait(false))
            {
                (isAbsent, from) = (false, recorded.Version);
                await decoder.AttachAsync(recorded, cancellationToken).ConfigureAwait(false);
                if (!await session.MayDeliverAsync(cancellationToken).ConfigureAwait(false))
                    break;
                if (EngineEvents.IsShownInStream(recorded))
                    yield return recorded;
            }
        }
        if (isAbsent && Misspelling.OfCategory(models.Now, stream.Value.Split('/')[0]) is { IsCertain: true } mistake)
            models.UnknownNames.Report(nameof(ReadAsync), mistake, mayFail: false); // the caller may be about to create the stream
    }

    public IAsyncEnumerable<BookEvent> ReadAllAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) =>
        reader.ReadAsync(from, filter, isEndless: false, cancellationToken);

    public IAsyncEnumerable<BookEvent> SubscribeAsync(BookPosition? from = null, EventFilter? filter = null,
        CancellationToken cancellationToken = default) =>
        reader.ReadAsync(from, filter, isEndless: true, cancellationToken);

    public IAsyncEnumerable<DeliveredEvent> SubscribeAsync(
        string name, EventFilter? filter = null, BookPosition? from = null, CancellationToken cancellationToken = default) =>
        subscriptions.SubscribeAsync(name, filter, from, cancellationToken);

    public ValueTask<IReadOnlyList<ParkedEvent>> ParkedAsync(string name, CancellationToken cancellationToken = default) =>
        subscriptions.ParkedAsync(name, cancellationToken);

    public ValueTask ReplayAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        subscriptions.ReplayAsync(parked, cancellationToken);

    public ValueTask DropAsync(ParkedEvent parked, CancellationToken cancellationToken = default) =>
        subscriptions.DropAsync(parked, cancellationToken);

    public ValueTask<(TransactionReaders Readers, CurrentModel Models)> TransactionsAsync(CancellationToken cancellationToken) =>
        new((transactions, models));

    public ValueTask<BookPosition> HeadAsync(CancellationToken cancellationToken = default) => reader.HeadAsync(cancellationToken);

    public async IAsyncEnumerable<StreamSummary> StreamsAsync(string category,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var isEmpty = true;
        await foreach (var stream in partitions.StreamsAsync(EventSelection.Prefix(category), cancellationToken).ConfigureAwait(false))
        {
            isEmpty = false;
            yield return stream;
        }
        if (isEmpty && Misspelling.OfCategory(models.Now, category) is { } mistake)
            models.UnknownNames.Report(nameof(StreamsAsync), mistake);
    }
}
