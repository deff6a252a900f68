using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>A projection on its sink.</summary>
/// <param name="Writer">What its runner writes.</param>
/// <param name="Document">The document type; null when it has no documents.</param>
/// <param name="ReadModel">An <see cref="IReadModel{TDocument}"/>; null when it has no documents.</param>
internal sealed record OpenProjection(IProjectionWriter Writer, Type? Document, object? ReadModel)
{
    /// <summary>Which events it gets.</summary>
    public EventAudience Audience { get; init; } = (Writer as SideEffect)?.Audience ?? EventAudience.Default;

    /// <inheritdoc cref="ProjectionAttribute.RepliesWait"/>
    public bool RepliesWait { get; init; }

    /// <summary>Returns the <see cref="ReadModel"/> behind a gate; null when it has no documents.</summary>
    public Func<ReadModelGate, object>? Gated { get; init; }

    /// <summary>Reads a document from the <see cref="ReadModel"/> by its stored key, as JSON; null when it has no documents.</summary>
    public Func<object, string, CancellationToken, ValueTask<string?>>? ReadJson { get; init; }

    /// <summary>The keys of the documents that an event changes; null when it has no documents.</summary>
    public Func<ProjectedEvent, IEnumerable<string>>? KeysOf { get; init; }

    /// <inheritdoc cref="ProjectionAttribute.ServePreviousVersion"/>
    public bool ServesPrevious { get; init; }

    /// <summary>The state type whose aggregates are its documents; null for a projection of the application.</summary>
    public Type? State { get; init; }

    /// <inheritdoc cref="DocumentIndexes{TDocument}.Unproved"/>
    public IReadOnlyList<string> NotIndexed { get; init; } = [];

    public ConsumerKind Kind =>
        Writer is not SideEffect effect ? ConsumerKind.Projection : Audience.GetsNamedOnly ? ConsumerKind.Timers : effect.Kind;

    public bool CanBePaused => Kind.Has(ConsumerTraits.CanBePaused) && Audience.CanBePaused;

    /// <summary>Whether it fills a read model of the application.</summary>
    public bool IsReadModel => Writer is not SideEffect && !Audience.GetsNamedOnly;
}

/// <summary>The projections of a book on their open sink, and what runs them.</summary>
internal sealed record OpenProjections(
    IProjectionSink Sink, IReadOnlyList<OpenProjection> Projections, ProjectionHost Host, IAsyncDisposable Parts, TimeProvider Time)
    : IAsyncDisposable
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestClaims = TimeSpan.FromSeconds(3);

    private readonly Lock _lock = new();
    private Task? _entering;

    /// <summary>The gates of the application's read models, by the name of the projection.</summary>
    public required IReadOnlyDictionary<string, ReadModelGate> Gates { get; init; }

    /// <summary>What has chosen the versions of the projections.</summary>
    public required IVersionChoice Versions { get; init; }

    public IEnumerable<SideEffect> Reactions => Projections.Select(p => p.Writer).OfType<SideEffect>();

    /// <summary>Names the book whose events are written, before anything is.</summary>
    /// <param name="progress">The progress of its reactions.</param>
    /// <param name="recorded">The reactions whose progress it keeps.</param>
    public void Identify(BookProgress progress, IReadOnlyDictionary<string, ReactionStart> recorded)
    {
        var book = progress.Storage.Id;
        Sink.Bind(book);
        Host.Context.Book = progress;
        Host.Context.Claims!.IsBookLocal = progress.Storage.Ledgers.ListsLocally;
        foreach (var reaction in Reactions)
        {
            reaction.InBook = recorded.ContainsKey(reaction.Id.Name) ? progress : null;
            reaction.Identify(book);
        }
    }

    /// <summary>Prepares a local book for meeting another one on its database server. Await it before any claim.</summary>
    [Unsupervised("The callers await it.")]
    public Task EnterAsync(StoredBook book)
    {
        if (Sink is not ISupervisedSink server || !book.Ledgers.ListsLocally)
            return Task.CompletedTask;
        lock (_lock)
            return _entering is { IsFaulted: false, IsCanceled: false } ? _entering : _entering = OnceAsync();

        async Task OnceAsync()
        {
            if (!await book.IsOriginalAsync(CancellationToken.None).ConfigureAwait(false))
                return;
            server.ClaimTogether(Host.Registered);
            Host.Context.Claims!.NoteOriginal();
        }
    }

    /// <summary>Waits until a local book knows whether another book uses its database server, unless that is slow.</summary>
    public async Task ClaimedAsync()
    {
        if (Sink is ISupervisedSink && Host.Context.Claims is { IsBookLocal: true } claims)
            await claims.TriedAsync(Host.Registered).AsTask().WaitAsync(s_longestClaims, Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Sets the book that reactions send commands to.</summary>
    public void Bind(IReactingBook book)
    {
        foreach (var reaction in Reactions)
            reaction.Bind(book);
    }

    /// <summary>Opens the sink and the projections on it; when anything fails, nothing stays open.</summary>
    public static async ValueTask<OpenProjections> OpenAsync(
        ReadModelPlan plan, BookReadiness readiness, TimeProvider time, ILoggerFactory logging, CancellationToken cancellationToken)
    {
        var parts = new OwnedParts();
        try
        {
            var sink = parts.Own(await plan.Sink(cancellationToken).ConfigureAwait(false));
            plan.Jobs?.IncludeJobsOf(sink);
            var objects = parts.Own(new OwnedObjects(logging.CreateLogger<Book>(), time));
            var logger = logging.CreateLogger<ProjectionHost>();
            var (projections, versions) = await ConsumerChecks.MakeAsync(plan, sink, objects, readiness, time, logger, cancellationToken)
                .ConfigureAwait(false);
            foreach (var projection in plan.MayRun ? projections : [])
            {
                foreach (var property in projection.NotIndexed.Distinct())
                    logger.NotIndexed(projection.Writer.Projection.Label, property);
            }
            foreach (var reaction in projections.Select(p => p.Writer).OfType<SideEffect>())
                reaction.Logger = logger;
            var audiences = projections.DistinctBy(p => p.Writer.Projection.Name)
                .ToDictionary(p => p.Writer.Projection.Name, p => p.Audience);
            var context = new ProjectionRunnerContext(
                plan.Decoder, plan.Options, plan.Scheduler, time, logging.CreateSafeLogger<ProjectionHost>(), plan.Scheduler.NewRandom())
            {
                Audiences = audiences,
                Site = plan.Site,
                Watch = SinkWatch.Of(sink),
                IsObserved = plan.IsObserved,
                RecordCode = versions.RecordAsync,
                Claims = new SinkClaims(readiness, plan.Scheduler),
            };
            context.Jobs = plan.Jobs ?? context.Jobs;
            context.Memory = plan.Memory ?? context.Memory;
            var host = parts.Own(new ProjectionHost(projections.Select(p => p.Writer), context));
            var gates = projections.Where(p => p.IsReadModel)
                .ToDictionary(p => p.Writer.Projection.Name, p => new ReadModelGate(p.Writer.Projection, sink, host, plan.Site));
            context.LinkOf = name => gates[name].Current.Link;
            if (sink is ISupervisedSink supervised)
                parts.Own(await supervised.SuperviseAsync(host, time, logging, cancellationToken).ConfigureAwait(false));
            if (sink is IVersionedSink versioned && plan is { Jobs: { } jobs, Site.IsSpread: false })
                await FormerBuilds.StartAsync(gates.Values, versioned, host, parts.Own(jobs.NewScope()), cancellationToken)
                    .ConfigureAwait(false);
            var gated = projections.Select(p => p.Gated is null ? p : p with { ReadModel = p.Gated(gates[p.Writer.Projection.Name]) });
            return new OpenProjections(sink, [.. gated], host, parts, time) { Gates = gates, Versions = versions };
        }
        catch
        {
            await parts.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Stops the projections and closes the sink. A sink that a projection left behind still works in is left behind with
    /// it.</summary>
    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync().ConfigureAwait(false);
        var closing = Parts.DisposeAsync().AsTask();
        if (Host.Context.HasLeftBehind)
            await closing.WaitAsync(s_patience, Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        else
            await closing.ConfigureAwait(false);
    }
}
