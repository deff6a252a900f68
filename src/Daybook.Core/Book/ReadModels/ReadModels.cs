using Daybook.Core.Consumers;
using Daybook.Core.Model;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook;

/// <summary>What the read models of a book are opened on.</summary>
internal sealed record ReadModelPlan
{
    public required Func<CancellationToken, ValueTask<IProjectionSink>> Sink { get; init; }

    /// <summary>Makes the projections on a sink. It adds the services and the model to the parts.</summary>
    public required Func<IProjectionSink, ProjectionParts, IReadOnlyList<OpenProjection>> Projections { get; init; }

    public required ProjectionOptions Options { get; init; }

    public required IReadOnlyCollection<Type> Documents { get; init; }

    /// <summary>The names of the projections, reactions and outlets, as far as they are known before the sink is open.</summary>
    public required IReadOnlyCollection<string> Names { get; init; }

    /// <summary>The same with their classes.</summary>
    public IReadOnlyList<(string Name, Type Class)> Classes { get; init; } = [];

    /// <summary>The projections that replies wait for by default, as far as they are known before the sink is open.</summary>
    public string[] Waited { get; init; } = [];

    /// <summary>The reactions and outlets whose progress the book keeps, by name, and where each starts.</summary>
    public required IReadOnlyDictionary<string, ReactionStart> Reactions { get; init; }

    /// <summary>Whether the commands of timers are sent.</summary>
    public bool SendsTimers { get; init; }

    /// <summary>Whether this process may come to run them. A client of silos only reads their documents.</summary>
    public bool MayRun { get; init; } = true;

    /// <summary>The place of this process in the book.</summary>
    public ReadModelSite Site { get; init; } = ReadModelSite.None;

    /// <summary>Reads events for them.</summary>
    public required IEventDecoder Decoder { get; init; }

    /// <summary>The book's supervisor; null in a client of silos.</summary>
    public JobSupervisor? Jobs { get; init; }

    /// <summary>Null until the plan belongs to a book.</summary>
    public MemoryAccount? Memory { get; init; }

    /// <summary>False for a book without traces.</summary>
    public bool IsObserved { get; init; } = true;

    public required Scheduler Scheduler { get; init; }
}

/// <summary>The read models of a book, in any process that reaches their store.</summary>
internal sealed class ReadModels(ReadModelPlan plan, BookReadiness readiness, BookClosing closing, TimeProvider time,
    ILoggerFactory logging) : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private string[]? _waited;
    private volatile Opening<OpenProjections>? _opening;
    private Task _retiring = Task.CompletedTask;

    /// <summary>Opens their store. A client replaces it to follow the silos to another version.</summary>
    public Opening<OpenProjections> Opening => _opening ?? Interlocked.CompareExchange(ref _opening, NewOpening(), null) ?? _opening;

    public ReadModelPlan Plan => plan;

    public BookClosing Closing => closing;

    /// <summary>The events of their book. The book or its host sets it before it hands them out.</summary>
    public ITransactionStore Store { get; set; } = null!;

    /// <summary>The projections that replies wait for by default.</summary>
    public string[] Waited => _waited ?? (Opening.Value is { } opened
        ? _waited = [.. opened.Projections.Where(each => each.RepliesWait).Select(each => each.Writer.Projection.Name)]
        : plan.Waited);

    /// <inheritdoc cref="ReadModelPlan.Decoder"/>
    public IEventDecoder Decoder => plan.Decoder;

    /// <inheritdoc cref="ReadModelPlan.Reactions"/>
    public IReadOnlyDictionary<string, ReactionStart> Reactions => plan.Reactions;

    /// <inheritdoc cref="BookReadiness.Refusal"/>
    public DaybookException? Refusal => readiness.Refusal;

    /// <summary>Builds them anew while they are read; null where nothing can, and while their store is not open.</summary>
    public ISupervisedSink? Builds => Opening.Value?.Sink as ISupervisedSink;

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>; or the store is not open yet.</exception>
    public IReadModel<TDocument> Of<TDocument>()
        where TDocument : class => plan.Documents.Contains(typeof(TDocument))
        ? (IReadModel<TDocument>)Opened().Projections.First(p => p.Document == typeof(TDocument)).ReadModel!
        : throw new DaybookException(ErrorCode.UnknownType,
            $"No projection with documents of type '{typeof(TDocument)}' was added to the book.");

    /// <summary>Waits for the first attempt to open the store, so that a process that has just started answers its first reads.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>; or that attempt failed,
    /// and none has succeeded since.</exception>
    public async ValueTask<IReadModel<TDocument>> OfAsync<TDocument>(CancellationToken cancellationToken)
        where TDocument : class
    {
        await TriedAsync(cancellationToken).ConfigureAwait(false);
        if (!plan.MayRun && Opening.Value?.Projections.FirstOrDefault(each => each.Document == typeof(TDocument)) is { } open)
            await FollowAsync(open.Writer.Projection.Name, cancellationToken).ConfigureAwait(false);
        return Of<TDocument>();
    }

    /// <inheritdoc cref="IProjections.EnsureCaughtUpAsync"/>
    public async ValueTask EnsureCaughtUpAsync(string projection, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await TriedAsync(cancellationToken).ConfigureAwait(false);
        await FollowAsync(projection, cancellationToken).ConfigureAwait(false);
        var gate = Opened().Gates.GetValueOrDefault(projection)
            ?? throw new DaybookException(ErrorCode.UnknownType, $"No projection '{projection}' was added to the book.");
        await gate.Current.ConfirmAsync(withView: true, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The gate of a read model of this process; null for any other name, and while their store cannot be opened.</summary>
    public async ValueTask<ReadModelGate?> GateOfAsync(string projection, CancellationToken cancellationToken)
    {
        await TriedAsync(cancellationToken).ConfigureAwait(false);
        await FollowAsync(projection, cancellationToken).ConfigureAwait(false);
        return Opening.Value?.Gates.GetValueOrDefault(projection);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the store is not open yet.</exception>
    public OpenProjections Opened()
    {
        closing.Check();
        return Opening.Value
            ?? throw new DaybookException(ErrorCode.Unavailable, $"The read models are not open: {Opening.Why?.Message}", Opening.Why);
    }

    /// <summary>Runs the <see cref="ConsumerChecks"/> on a sink of its own, and starts nothing.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one of them could never run.</exception>
    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        var parts = new OwnedParts();
        try
        {
            var sink = parts.Own(await plan.Sink(cancellationToken).ConfigureAwait(false));
            var objects = parts.Own(new OwnedObjects(logging.CreateLogger<Book>(), time));
            await ConsumerChecks.MakeAsync(plan, sink, objects, readiness, time, NullLogger.Instance, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (DaybookException) when (readiness.Refusal is null)
        {
            // The sink is not there now. Opening it waits for that, and checks again.
        }
        finally
        {
            await parts.DisposeAsync().ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Opening.DisposeAsync().ConfigureAwait(false);
        await _retiring.ConfigureAwait(false);
    }

    private Opening<OpenProjections> NewOpening() => new(
        "read models' store", token => OpenProjections.OpenAsync(plan, readiness, time, logging, token), readiness, plan.Scheduler,
        time, logging.CreateLogger<Book>())
    {
        Jobs = plan.Jobs,
    };

    /// <summary>In a client, opens the read models again if the silos have moved to another version of a projection.</summary>
    [Unsupervised("Disposing awaits it.")]
    private async ValueTask FollowAsync(string projection, CancellationToken cancellationToken)
    {
        var opening = Opening;
        if (opening.Value is not { } opened
            || !await opened.Versions.HasMovedAsync(opened.Gates.GetValueOrDefault(projection), cancellationToken).ConfigureAwait(false))
            return;
        lock (_lock)
        {
            if (opening == _opening && !closing.HasBegun)
            {
                var next = NewOpening();
                next.Start();
                _opening = next;
                _retiring = Task.WhenAll(_retiring, RetireAsync(opening));
            }
        }
        await TriedAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lets the queries end that have begun.</summary>
    private async Task RetireAsync(Opening<OpenProjections> replaced)
    {
        await plan.Scheduler.DelayAsync(plan.Site.RequestTimeout, time, closing.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await replaced.DisposeAsync().ConfigureAwait(false);
    }

    private ValueTask TriedAsync(CancellationToken cancellationToken) =>
        Opening.Value is null ? Opening.TriedAsync(cancellationToken) : default;
}
