using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>What the callers of a book do with it, wherever its partitions are owned.</summary>
/// <param name="models">What is registered.</param>
/// <param name="partitions">Where requests go.</param>
/// <param name="streams">The event store.</param>
/// <param name="maxStreams">The most aggregates that a command or a read may name.</param>
/// <param name="telemetry">Measures commands.</param>
internal sealed class BookClient(CurrentModel models, IPartitionClient partitions, IEventStore streams, int maxStreams,
    CommandTelemetry telemetry)
{
    private CommandPipeline Pipeline => field ??= new(models, Recorded, Send, () => IsFinalized);

    private KeyedStreams Keys => field ??= new(models, partitions);

    /// <summary>Finds the outcomes of earlier attempts.</summary>
    public RecordedOutcomes Recorded => field ??= new(models, partitions);

    /// <summary>Reads several aggregates at one moment.</summary>
    public MomentReads Moments => field ??= new(models, partitions, Keys, maxStreams);

    /// <summary>The same calls in the scope of the calling code. Those of this class take stored names.</summary>
    public ScopedClient Scoped => field ??= new(this);

    /// <summary>What adapters send commands through.</summary>
    public CommandGateway Gateway => field ??= new(this);

    /// <summary>What is registered now.</summary>
    public CurrentModel Models => models;

    /// <summary>Where requests go.</summary>
    public IPartitionClient Partitions => partitions;

    public IEventStore Streams => streams;

    /// <summary>The clock of the book.</summary>
    public required TimeProvider Time { get; init; }

    /// <summary>Opens readers by transaction.</summary>
    public required TransactionReaders Transactions { get; init; }

    public required NamedSubscriptions Subscriptions { get; init; }

    public required WaitedReplies Replies { get; init; }

    public required Scheduler Scheduler { get; init; }

    public required DaybookOptions Options { get; init; }

    /// <summary>The level of the book as this process knows it.</summary>
    public required Func<Version> Level { get; init; }

    /// <summary>Whether no process of 0.6.0 can see what is recorded from now on.</summary>
    public bool IsFinalized => Level() >= BookLevels.V07;

    /// <summary>Makes what a process of the book offers to its callers.</summary>
    /// <param name="models">What is registered.</param>
    /// <param name="partitions">Where requests go.</param>
    /// <param name="feeds">Where the events of all streams are read.</param>
    /// <param name="options">The options of the book.</param>
    /// <param name="scheduler">Runs what goes on beside the callers.</param>
    /// <param name="time">The clock.</param>
    /// <param name="observedAs">As <see cref="BookSeams.ObservedAs"/>.</param>
    /// <param name="level">See <see cref="Level"/>.</param>
    /// <param name="jobs">Supervises subscriptions; null in a client of silos.</param>
    /// <param name="waits">The projections that replies can wait for; null if this process knows none.</param>
    public static BookClient For(
        CurrentModel models, IPartitionClient partitions, IFeedSource feeds, DaybookOptions options, Scheduler scheduler, TimeProvider time,
        string? observedAs, Func<Version> level, JobSupervisor? jobs = null, ReplySetup? waits = null)
    {
        var retries = new Retries(options.RequestTimeout, scheduler, time);
        var transactions = new TransactionReaders(
            feeds, () => new JournalSteps(partitions, partitions is LocalPartitionClient ? feeds as BookFeeds : null), retries, scheduler,
            time)
        {
            Removals = new(models, feeds, retries, scheduler, time),
            Barrier = new(partitions, scheduler.RunningClock(time)),
            Shared = SharedSteps.For(partitions, feeds.Memory, time),
        };
        var reader = new BookReader(transactions, models);
        var subscriptions = new NamedSubscriptions(reader, feeds, partitions, scheduler, time)
        {
            IsObserved = observedAs is not null,
            Jobs = jobs,
            Former = new(partitions, feeds is BookFeeds own ? own.SubscriptionNamesAsync : AskForNamesAsync, scheduler, time),
        };
        var telemetry = new CommandTelemetry(observedAs, options.MaxTracesPerSecond);
        var replies = new WaitedReplies(partitions, waits ?? ReplySetup.None, scheduler, time, () => models.Objects.Logger);
        var streams = new BookStreams(models, partitions, reader, transactions, subscriptions, options.MaxRecordBytes, telemetry, replies);
        return new BookClient(models, partitions, streams, options.MaxStreamsPerTransaction, telemetry)
        {
            Transactions = transactions, Time = time, Scheduler = scheduler, Options = options, Replies = replies, Level = level,
            Subscriptions = subscriptions,
        };

        async ValueTask<IEnumerable<string>> AskForNamesAsync(CancellationToken token) =>
            (await partitions.QueryAsync(new SubscriptionsQuery(default, []), token).ConfigureAwait(false)).Select(row => row.Name);
    }

    /// <summary>Makes a client that owns nothing: it sends everything, reads included, as questions through a network.</summary>
    public static BookClient Remote(
        CurrentModel models, Guid book, IPartitionNetwork network, BookClosing closing, DaybookOptions options, Scheduler scheduler,
        TimeProvider time, string? observedAs, ReplySetup? waits = null)
    {
        var partitions = new RemotePartitions(models, () => book, options, network.AskAsync, closing, scheduler, time)
        {
            Level = () => network.Level,
        };
        closing.Token.Register(network.Close);
        if (models.Now.Shapes is { Guards.IsFollowing: false } shapes)
            shapes.Guards.Follow(shapes, token => EventShapesRpc.SendAsync(partitions, token), time, since: DateTimeOffset.MinValue);
        return For(models, partitions, new OwnersFeeds(partitions, book, closing), options, scheduler, time, observedAs,
            partitions.Level, waits: waits);
    }

    public ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CommandId id, CommandOptions? options,
        CancellationToken cancellationToken)
        where TCommand : notnull
    {
        if (cancellationToken.IsCancellationRequested)
            return ValueTask.FromCanceled<Outcome>(cancellationToken);
        ArgumentNullException.ThrowIfNull(command);
        return telemetry.IsOn ? SendTracedAsync(command, id, options, cancellationToken)
            : SendPlainAsync(command, id, options, cancellationToken);
    }

    /// <inheritdoc cref="CommandTelemetry.MayTrace()"/>
    public bool MayTrace() => telemetry.MayTrace();

    private ValueTask<Outcome> SendTracedAsync<TCommand>(TCommand command, CommandId id, CommandOptions? options,
        CancellationToken cancellationToken)
        where TCommand : notnull =>
        telemetry.SendAsync(
            command.GetType().Name, id, static sent => sent.Client.SendPlainAsync(sent.Command, sent.Id, sent.Options, sent.Token),
            (Client: this, Command: command, Id: id, Options: options, Token: cancellationToken));

    private ValueTask<Outcome> SendPlainAsync<TCommand>(TCommand command, CommandId id, CommandOptions? options,
        CancellationToken cancellationToken)
        where TCommand : notnull
    {
        CommandOptions? given = null;
        try
        {
            given = TenantScope.Checked(RequestCheck.Command(id, options));
            var model = models.Now;
            return models.MayChange || model.Behaviors.Length > 0 || model.TryCommand<TCommand>() is not { IsPlain: true } binding
                || FormerIds.Of(id) is not null || IdSenders.Of(id, given) != 0
                ? SendThroughPipelineAsync(command, id, given, cancellationToken)
                : Send(new CommandRequest<TCommand>(binding.For(command, given), command, id, given), cancellationToken);
        }
        catch (DaybookException e)
        {
            // the pipeline meets the same failure, and then looks for a recorded outcome
            return given is null || e.IsTransient ? ValueTask.FromException<Outcome>(e)
                : SendThroughPipelineAsync(command, id, given, cancellationToken);
        }
    }

    /// <summary>Sends a command by the name of its type and its stored form, for a sender that does not know the type. A failure is met as
    /// with a typed one.</summary>
    public ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options, CancellationToken cancellationToken)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (SealedBody.Is(body.Span))
            return SendSealedAsync();
        return telemetry.IsOn
            ? telemetry.SendAsync(BookTelemetry.ShortNameOf(name), id, static send => send(), (Func<ValueTask<Outcome>>)SendPlainAsync)
            : SendPlainAsync();

        ValueTask<Outcome> SendPlainAsync() =>
            SendAsync(model => model.Names.Find(name).Accept(new CommandBody(body, model.Codec.Serializer)), id, options,
                name, cancellationToken);

        async ValueTask<Outcome> SendSealedAsync()
        {
            var model = models.Now;
            var opened = await SealedCommands.OpenAsync(model.Codec, body, model.Names.Find(name).CommandType, cancellationToken)
                .ConfigureAwait(false);
            return await SendAsync(name, opened, id, options, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a command that is looked for again when the model has changed meanwhile.</summary>
    public ValueTask<Outcome> SendAsync(Func<BookModel, SentCommand> find, CommandId id, CommandOptions? options,
        string? name, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Pipeline.SendAsync(find, name, id, TenantScope.Checked(RequestCheck.Command(id, options)), cancellationToken);
    }

    /// <inheritdoc cref="IDaybook.OutcomeOfAsync(CommandId, StreamId?, CancellationToken)"/>
    public async ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate, CancellationToken cancellationToken)
    {
        var asked = aggregate is { } first ? [partitions.Map.Of(first)] : partitions.Map.All;
        var answers = await Task.WhenAll(asked.Select(partition => partitions.OutcomeOfAsync(partition, id, cancellationToken).AsTask()))
            .ConfigureAwait(false);
        return answers.OfType<Outcome>().ToArray() switch
        {
            [] => null,
            [var outcome] => models.Now.Open(outcome),
            var several => await AreOneAsync(several, cancellationToken).ConfigureAwait(false)
                ? models.Now.Open(several[0])
                : throw new DaybookException(ErrorCode.CommandIdReused,
                    $"{several.Length} commands for aggregates in different partitions have the id {id}. Pass the stream of your " +
                    "command's first aggregate."),
        };
    }

    /// <summary>
    /// Whether outcomes from several partitions are that of one command. Where the number of partitions was changed, each that may have the
    /// command's first aggregate has a record of it: with the same refusal, or of the same transaction.
    /// </summary>
    private async ValueTask<bool> AreOneAsync(Outcome[] outcomes, CancellationToken cancellationToken)
    {
        if (outcomes.Distinct().Count() == 1)
            return true;
        try
        {
            var transactions = await Task.WhenAll(outcomes.Select(async outcome => outcome is Outcome.Accepted accepted
                ? await partitions.TransactionAtAsync(accepted.Position, cancellationToken).ConfigureAwait(false) : null))
                .ConfigureAwait(false);
            return transactions[0] is { } first && transactions.All(other => other?.Id == first.Id);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            // The outcomes have outlived their records, so only their versions can be compared.
            return outcomes.Select(outcome => (outcome as Outcome.Accepted)?.Version).Distinct().Count() == 1;
        }
    }

    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken) =>
        Replies.Index.PositionsOfAsync((accepted ?? throw new ArgumentNullException(nameof(accepted))).Position, cancellationToken);

    public async ValueTask<Aggregate<TState>> ReadAsync<TState>(
        object key, StreamVersion? at, CancellationToken cancellationToken, TenantScope scope = default)
        where TState : class
    {
        cancellationToken.ThrowIfCancellationRequested();
        var aggregate = models.Now.Aggregate(typeof(TState));
        var stream = await Keys.OfAsync(aggregate, key, scope, cancellationToken).ConfigureAwait(false);
        var (version, state) = await partitions.ReadStateAsync(stream, aggregate, at, cancellationToken).ConfigureAwait(false);
        CurrentReaction.NoteRead(new(stream, aggregate, Required: false), state);
        return new Aggregate<TState>(scope.Local(stream), version, (TState?)state);
    }

    public ValueTask<JournalOffset> TruncateAsync(PartitionId partition, JournalOffset before, CancellationToken cancellationToken) =>
        partitions.QueryAsync(new TruncationQuery(partition, before), cancellationToken);

    /// <summary>Has all owners serve what the processes of the book have agreed on, or only find out whether they could serve what is
    /// proposed.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one cannot; the message has the reason.</exception>
    public Task AgreeAsync(bool considers, CancellationToken cancellationToken) => Task.WhenAll(
        partitions.Map.All
            .Select(partition => partitions.QueryAsync(new AgreementQuery(partition, considers), cancellationToken).AsTask()));

    // Apart from its caller, where the captured variables would cost every command an object.
    private ValueTask<Outcome> SendThroughPipelineAsync<TCommand>(TCommand command, CommandId id, CommandOptions given,
        CancellationToken cancellationToken)
        where TCommand : notnull =>
        Pipeline.SendAsync(model => SentCommand.Of(model, command), command.GetType().Name, id, given, cancellationToken);

    private ValueTask<Outcome> Send(WriteRequest request, CancellationToken cancellationToken)
    {
        if (request.HasTwoSpellings)
            return SendRespelledAsync(request, cancellationToken);
        RequestCheck.Targets(request, maxStreams);
        return partitions.SendAsync(request, cancellationToken);
    }

    private async ValueTask<Outcome> SendRespelledAsync(WriteRequest request, CancellationToken cancellationToken)
    {
        await Keys.RespellAsync(request).ConfigureAwait(false);
        RequestCheck.Targets(request, maxStreams);
        return await partitions.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }
}
