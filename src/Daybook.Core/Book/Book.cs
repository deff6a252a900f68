using System.ComponentModel;
using System.Runtime.CompilerServices;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// An application's event store (a book), running in this process. Open it, use it as an <see cref="IDaybook"/>, and dispose it when done.
/// </summary>
/// <remarks>
/// The process owns all partitions, or stands by while another process does. In a cluster of silos, it owns some of them.
/// </remarks>
public sealed class Book : IDaybook, IBookStatus, IReactingBook, IBookHost, IAsyncDisposable
{
    private static readonly TimeSpan s_drain = TimeSpan.FromSeconds(1);

    private readonly Lock _adopting = new();
    private readonly AsyncLock _disposing;
    private readonly BookEngine _engine;
    private readonly BookClient _client;

    internal Book(BookEngine engine) => (_engine, _client, _disposing) = (engine, engine.Client, new(engine.Plan.Scheduler));

    /// <inheritdoc/>
    public IEventStore Streams => field ??= new AmbientStreams(this);

    /// <summary>What its callers do with it.</summary>
    internal BookClient Client => _client;

    /// <summary>What a cluster does with it.</summary>
    internal BookNode Node => _engine.Node;

    /// <summary>What was registered.</summary>
    internal BookModel Model => _client.Models.Now;

    /// <summary>
    /// Reports the progress of the projections that update the book's read models, and resumes those that an error has stopped.
    /// </summary>
    public IProjections Projections => field ??= new RoutedProjections(this);

    /// <summary>
    /// Lists, replays and deletes dead letters: events that a reaction (a side-effect handler) failed to handle and set aside.
    /// </summary>
    public IDeadLetters DeadLetters => field ??= new AmbientDeadLetters(new RoutedDeadLetters(this), Ambient);

    /// <summary>The same, without access to the partitions of other processes.</summary>
    internal LocalDeadLetters LocalLetters => _engine.DeadLetters;

    /// <summary>Finds and erases the personal data in the book's events.</summary>
    public IPersonalData PersonalData => field ??= new AmbientPersonalData(this);

    /// <summary>The same for all tenants, whatever the scope of the caller.</summary>
    internal IPersonalData AllPersonalData => Features.Services.Get<IPersonalData>();

    private AmbientTenant Ambient => _client.Models.Ambient;

    /// <inheritdoc/>
    public IReadOnlyList<PartitionStatus> Partitions => _engine.Router.Status();

    /// <inheritdoc/>
    public string? ReadModelsError => _engine.Projections.Error;

    /// <summary>Its parts, for the features that attach to it.</summary>
    internal BookEngine Engine => _engine;

    PartitionShares IReactingBook.PartitionShares => _engine.Services.Memory.Now.Shares;

    MemoryAccount IReactingBook.MemoryAccount => _engine.Plan.Account;

    /// <summary>What those features have added.</summary>
    internal FeatureParts Features => _engine.Plan.Features;

    /// <summary>What its checks of keys and unique values have found.</summary>
    internal CheckFindings Findings { get; } = new();

    /// <summary>The book as its features read it.</summary>
    internal CheckedBook Checked => new(Client.Models, Client.Partitions, token => Storage.OpenedAsync(token), Scheduler, Time)
    {
        Findings = Findings, Logger = _engine.Plan.Logger, HandlerTimeout = _engine.Plan.Limits.HandlerTimeout, Node = _engine.Services,
        IsServedByOthers = () => !_engine.Services.Ownership.IsWhole && !_engine.Node.OwnsAny,
        Members = () =>
            [.. _engine.Node.Members.Select(one => one is null ? null : new CheckedMember(one.Categories ?? [], one.Unique, one.Owns))],
    };

    /// <summary>How far its start is.</summary>
    internal BookStart Beginning { get; private set; } = null!;

    /// <inheritdoc/>
    public ValueTask ReadyAsync(CancellationToken cancellationToken = default) => new(Beginning.ReadyAsync(cancellationToken));

    /// <inheritdoc/>
    public ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull => _client.Scoped.SendAsync(command, id, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        _client.Scoped.SendAsync(name, body, id, options, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null, CancellationToken cancellationToken = default) =>
        _client.Scoped.OutcomeOfAsync(id, aggregate, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default) =>
        _client.PositionsOfAsync(accepted, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<Aggregate<TState>> ReadAsync<TState>(object key, StreamVersion? at = null,
        CancellationToken cancellationToken = default)
        where TState : class => _client.Scoped.ReadAsync<TState>(key, at, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken = default) =>
        _client.Scoped.ReadTogetherAsync(aggregates, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<TResult> QueryAsync<TResult>(object query, CancellationToken cancellationToken = default) =>
        _client.Scoped.QueryAsync<TResult>(query, cancellationToken);

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsOfAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, DateTimeOffset time, CancellationToken cancellationToken = default) =>
        _client.Scoped.ReadTogetherAsOfAsync(aggregates, time, cancellationToken);

    /// <inheritdoc/>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public ValueTask<JournalOffset> TruncateAsync(PartitionId partition, JournalOffset before,
        CancellationToken cancellationToken = default) =>
        _client.Scoped.TruncateAsync(partition, before, cancellationToken);

    /// <inheritdoc/>
    ValueTask<Outcome> IReactingBook.RecordAsync(PartitionId partition, object @event, CommandId id, CancellationToken cancellationToken)
    {
        var tenant = @event is TimersEnded ended ? ended.Failed?.Tenant : @event is TimerRedacted redacted ? redacted.Command.Tenant
            : TenantEvents.ScopeOfNotice(@event, Model.Codec.Reserved).Tenant;
        return _client.Streams.AppendAsync(_engine.Router.Map.OwnStreamOf(partition), ExpectedVersion.Any,
            new[] { Model.Codec.Encode(@event) }, id, tenant is null ? null : new CommandOptions { Tenant = tenant }, cancellationToken);
    }

    /// <summary>Opens a reader that returns one partition's committed events in order.</summary>
    /// <remarks>
    /// It works in any process of the book, including a standby, and continues when the owner changes. Its <see cref="IEventFeed.Head"/> is
    /// the latest end position that the feed knows of. The feed needs no disposal.
    /// </remarks>
    /// <param name="partition">The partition.</param>
    /// <param name="cancellationToken">Stops waiting for the store, or for the first owner.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such partition, or the caller is in a
    /// tenant's scope. <see cref="ErrorCode.Closed"/>.</exception>
    public ValueTask<IEventFeed> OpenFeedAsync(PartitionId partition, CancellationToken cancellationToken = default)
    {
        Ambient.RequireAllData();
        return _engine.Feeds.OpenAsync(partition, cancellationToken);
    }

    /// <summary>All events that are there, partition by partition. What was truncated is left out.</summary>
    internal async IAsyncEnumerable<RecordedEvent> StoredEventsAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        foreach (var partition in Partitions)
        {
            var filter = new EventFilter { Partition = partition.Partition, IncludesEngineEvents = true };
            await foreach (var stored in _client.Streams.ReadAllAsync(null, filter, cancellationToken).ConfigureAwait(false))
                yield return stored.Recorded;
        }
    }

    /// <summary>
    /// Returns the read model whose items are of type <typeparamref name="TDocument"/>, so that you can query it. Throws
    /// <c>DaybookException</c> if no registered projection produces that type.
    /// </summary>
    /// <exception cref="DaybookException">No projection of that document was added (<see cref="ErrorCode.UnknownType"/>), or the store of
    /// the read models is not open yet (<see cref="ErrorCode.Unavailable"/>).</exception>
    public IReadModel<TDocument> ReadModel<TDocument>()
        where TDocument : class
    {
        var injected = new InjectedReadModel<TDocument>(() => ReadModels, () => Ambient.DataScope, acceptsStoredKeys: true);
        return new AmbientReadModel<TDocument>(ReadModels.Of<TDocument>(), Ambient, ReadModels.Plan.Site.Cursors)
        {
            Injected = injected,
            NoteRead = injected.NoteRead,
        };
    }

    /// <summary>The documents of all projections.</summary>
    internal ReadModels ReadModels => _engine.Projections.Models;

    /// <summary>Its projections, to which others can be added.</summary>
    internal BookProjections Running => _engine.Projections;

    /// <summary>Builds its read models while another release owns it.</summary>
    internal DeployWatch Deploys => _engine.Deploys;

    /// <summary>Makes projections to be added.</summary>
    internal ProjectionSet NewProjections(ReadModelPlan plan) => _engine.NewProjections(plan);

    /// <summary>Its ledgers and records.</summary>
    internal Opening<StoredBook> Storage => _engine.Storage;

    /// <summary>Its level.</summary>
    internal CurrentLevel Level => _engine.Level;

    /// <summary>Its options.</summary>
    internal DaybookOptions Options => _engine.Plan.Options;

    internal JobSupervisor Jobs => _engine.Plan.Jobs;

    /// <summary>Its threads.</summary>
    internal Scheduler Scheduler => _engine.Plan.Scheduler;

    /// <summary>Its clock.</summary>
    internal TimeProvider Time => _engine.Plan.Time;

    /// <summary>The end of a journal that is written here, up to which it is durable; null for one that is not.</summary>
    internal JournalOffset? HeadOf(PartitionId partition) => _engine.Router.HeadOf(partition);

    /// <summary>Closes the book: stops all partitions, then the projections.</summary>
    /// <remarks>
    /// Requests in flight complete or fail, and decided transactions are completed. A handler, projection or reaction that does not return
    /// within a few seconds is abandoned with its thread. A concurrent call returns only when the book is closed.
    /// </remarks>
    public async ValueTask DisposeAsync()
    {
        using var turn = await _disposing.EnterAsync().ConfigureAwait(false);
        await _engine.Local.CloseAsync(s_drain).ConfigureAwait(false);
        await _engine.Parts.DisposeAsync().ConfigureAwait(false);
        await ReleaseObjectsAsync().ConfigureAwait(false);
    }

    /// <summary>Disposes of its plugins, behaviors and preparations.</summary>
    internal async Task ReleaseObjectsAsync()
    {
        if (Extension is not null)
            await Extension.DisposeAsync().ConfigureAwait(false);
        await _client.Models.Objects.ReleaseAsync().ConfigureAwait(false);
    }

    /// <summary>Its plugins, if it has any.</summary>
    internal IBookExtension? Extension { get; set; }

    /// <inheritdoc cref="PartitionRouter.OwnerOf"/>
    internal PartitionOwner OwnerOf(PartitionId partition) => _engine.Router.OwnerOf(partition);

    /// <inheritdoc cref="PartitionRouter.StepDown"/>
    internal void StepDown(DaybookException why) => _engine.Router.StepDown(why);

    /// <summary>Is cancelled when it is closed.</summary>
    internal CancellationToken Closing => _engine.Router.Closing.Token;

    /// <summary>
    /// Goes on with another model: commands that come from now on are decided by it, those under way end on the one that they began with.
    /// Each partition forgets, between two turns, the states that it would not make.
    /// </summary>
    /// <param name="model">The model; null to have the partitions forget once more what late commands have left of an earlier one.</param>
    internal void Adopt(BookModel? model)
    {
        lock (_adopting)
        {
            _client.Models.Now = model ?? _client.Models.Now;
            _engine.Router.Adopt(_client.Models.Now);
        }
    }

    Book IBookHost.Local => this;

    IPartitionNetwork? IBookHost.Network => Node.Network;

    ReadModels IBookHost.ReadModels => ReadModels;

    ISupervisedSink? IBookHost.Builds => ReadModels.Builds;

    ReservedKeys ITenantHost.Reserved => _client.Models.First.Codec.Reserved;

    AmbientTenant ITenantHost.Ambient => Ambient;

    IEventStore ITenantHost.AllStreams => _client.Streams;

    ValueTask<BookClient> IBookHost.ConnectedAsync(CancellationToken cancellationToken) => new(_client);

    LocalDeadLetters IReactingBook.DeadLetters => LocalLetters;

    AmbientTenant IReactingBook.Ambient => Ambient;

    ClosedTenants IReactingBook.Tenants => _client.Models.Tenants;

    bool IReactingBook.MayTrace() => _client.MayTrace();

    IDaybook IReactingBook.In(TenantScope scope) => new TenantBook(this, this, scope);

    ValueTask<Outcome?> IReactingBook.SettleAsync(RefusedStep step, TenantScope scope, CancellationToken cancellationToken) =>
        new StepRejections(_client, Features.Services.Get<RecordRejection>()).SettleAsync(step, scope, cancellationToken);

    StreamId IReactingBook.OwnStreamIn(PartitionId partition) => _engine.Router.Map.OwnStreamOf(partition);

    internal void Start(BookStart start)
    {
        Beginning = start;
        start.Begin(this, _engine.Plan.Options.Partitions);
    }
}
