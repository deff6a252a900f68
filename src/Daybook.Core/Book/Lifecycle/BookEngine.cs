using Daybook.Coordination;
using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>The parts that every book has, wired together: storage, projections, partitions and RPC.</summary>
internal sealed class BookEngine
{
    private readonly BookReadiness _readiness;
    private readonly BookClosing _closing = new();
    private readonly BookAgreement _agreement;
    private readonly MessageCodec _codec;
    private readonly ProjectionLeads _leads;
    private readonly StoreOpening _stores;

    /// <param name="plan">What the book is started with.</param>
    public BookEngine(BookPlan plan)
    {
        var (options, scheduler, time) = (plan.Options, plan.Scheduler, plan.Time);
        (Plan, _readiness, _codec) = (plan, new BookReadiness(scheduler), new MessageCodec(plan.Models, BookId));
        Parts.Own(plan.Jobs);
        _stores = new StoreOpening(plan, RequireConsumersAsync);
        Storage = Parts.Own(
            new Opening<StoredBook>("store of the book", _stores.OpenAsync, _readiness, scheduler, time, plan.Logger) { Jobs = plan.Jobs });
        _agreement = new BookAgreement(plan.Extension is { } plugins ? plugins.AgreeAsync : null, Storage);
        Level = new CurrentLevel(Storage, scheduler);
        plan.Models.Claims.AllowsHashes = () => Level.Value >= BookLevels.V07;
        _leads = new ProjectionLeads(Storage, options.Partitions, plan.IsSpread, scheduler);
        Upgrade = new BookUpgrade(plan, Storage, Level);
        Ids = new IdChecks(plan, Storage);
        Progress = Parts.Own(new BookProgress(Storage, plan.Jobs, plan.Logger)
        {
            Holds = () => plan.Models.Now.Shapes.Holds,
            Import = Upgrade.ReactionStartingAsync,
            Recovery = plan.Features.Services.Find<ICutRecovery>,
        });
        var readModels = Parts.Own(new ReadModels(ReadModelsOfBook(), _readiness, _closing, time, plan.Logging));
        Projections = Parts.Own(
            new BookProjections(new ProjectionSet(readModels, Progress), Progress, options.Partitions, _closing));
        Services = NewServices(new HeadMemory(Plan.PartitionMemory.Now.Shares, Plan.Scheduler));
        Leaks = new LeakSweeper(Storage, Services);
        Router = Parts.Own(new PartitionRouter(Services,
            (Action<PartitionOwner>)TellFeatures + Projections.Attach + Upgrade.Owned + Leaks.Owned));
        Parts.Own(plan.Features);
        Projections.Registry = plan.Features.Services.Add(new RunningRegistry(this));
        Projections.DeadLetters = DeadLetters = NewDeadLetters();
        Feeds = NewFeeds();
        Local = new LocalPartitionClient(
            Router, AdmissionLimit.For(options, scheduler, time), Projections,
            NewTruncation(), _agreement,
            new SubscriptionRecords(Storage, _closing, new SubscriptionSizeWarning(plan.Logger, time),
                new SubscriptionHistory(plan.Logger, time)))
        {
            Models = plan.Models,
            Builds = new BuildRequests(Projections, _closing),
            DeadLetters = DeadLetters, Parked = DeadLetters.Parked, Pause = new RequestPause(scheduler),
            LastRemovalAsync = Feeds.LastRemovalAsync, Features = Services.Features, RunningClock = scheduler.RunningClock(time),
        };
        var remote = Network is null ? null
            : new RemotePartitions(plan.Models, BookId, options, Network.AskAsync, _closing, scheduler, time) { Level = () => Level.Value };
        _closing.Token.Register(() => Network?.Close());
        Ids.Connect(Router, remote, Services);
        var partitions = remote is null ? (IPartitionClient)Local : new RoutedPartitions(Router, Local, remote);
        Client = BookClient.For(plan.Models, partitions, Feeds, options, scheduler, time, plan.Seams.ObservedAs, () => Level.Value,
            plan.Jobs, new ReplySetup(readModels, Projections.Waited, plan.ReadModels.Options.ReplyTimeout)
            {
                MayExist = Projections.MayHave,
                Closing = Router.Closing,
            });
        readModels.Store = (ITransactionStore)Client.Streams;
        Projections.Owners = partitions;
        Node = NewNode(remote);
        Deploys = NewDeploys(readModels);
        plan.Jobs.IncludeJobsOf(Network);
        Network?.Serve(Node);
    }

    public BookPlan Plan { get; }

    /// <summary>What is disposed with the book, in reverse order.</summary>
    public OwnedParts Parts { get; } = new();

    public Opening<StoredBook> Storage { get; }

    public CurrentLevel Level { get; }

    public BookUpgrade Upgrade { get; }

    public IdChecks Ids { get; }

    public BookProgress Progress { get; }

    public BookProjections Projections { get; }

    public RunningRegistry Consumers => Projections.Registry;

    public PartitionServices Services { get; }

    public PartitionRouter Router { get; }

    public LeakSweeper Leaks { get; }

    /// <summary>Reaches the partitions that this process owns.</summary>
    public LocalPartitionClient Local { get; }

    public LocalDeadLetters DeadLetters { get; }

    public BookFeeds Feeds { get; }

    public BookClient Client { get; }

    public BookNode Node { get; }

    public DeployWatch Deploys { get; }

    private ReadModelSite Site => new(() => Plan.Options.Partitions, Plan.IsSpread)
    {
        Leads = _leads,
        Index = () => Client!.Replies.Index,
        Readers = isStandIn => isStandIn ? StandInReaders() : OrderedReaders(),
        Book = () => Storage.Value?.Id,
        RequestTimeout = Plan.Options.RequestTimeout,
        KeepsOrder = async (projection, token) =>
            await _stores.FindAsync(Storage, token).ConfigureAwait(false) is null || Plan.KeptOrders.Has(projection),
        IsFinalized = () => Level.Value >= BookLevels.V07,
        Storage = token => _stores.FindAsync(Storage, token),
        Cursors = new(async token => await _stores.FindAsync(Storage, token).ConfigureAwait(false) is not { } stored
            ? throw new DaybookException(ErrorCode.Unavailable, $"Cursors need the book's store, which is not open: {Storage.Why?.Message}")
            : Level.Value >= BookLevels.V07 ? await CursorSecret.EstablishAsync(stored, token).ConfigureAwait(false) : null),
        HasRetention = Plan.Features.Services.OfType<IExpiresEvents>().Any(),
        ExpectsBook = () => !_readiness.StandingBy.IsCompleted,
        WaitAtOwner = (projection, position, token) => Client!.Partitions.ProjectedAsync(projection, position, token),
    };

    private IPartitionNetwork? Network => Plan.Seams.Network;

    private Action<PartitionId, byte[]>? Send => Network is { HasOneOwner: false } ? Network.Send : null;

    /// <summary>Makes projections that are added while the book runs.</summary>
    public ProjectionSet NewProjections(ReadModelPlan added) =>
        new(new ReadModels(added with { Site = Site, Jobs = Plan.Jobs, Memory = Plan.Account }, new BookReadiness(Plan.Scheduler),
            _closing, Plan.Time, Plan.Logging) { Store = Projections.Models.Store }, Progress);

    /// <param name="checkedAsync">What a process that owns all partitions waits for before it is ready.</param>
    public BookStart NewStart(Func<Task> checkedAsync) =>
        new(Storage, Projections.Models.Opening, Router, Network is null, Projections, _readiness, _agreement, checkedAsync);

    private ReadModelPlan ReadModelsOfBook() => Plan.ReadModels with
    {
        Site = Site with { Vacancies = new(Plan.Scheduler) },
        Jobs = Plan.Jobs,
        Memory = Plan.Account,
        IsObserved = Plan.Seams.ObservedAs is not null,
    };

    private PartitionServices NewServices(HeadMemory heads) => new()
    {
        Ownership = Parts.Own(NewOwnership()),
        Readiness = _readiness,
        Stop = () => Storage.Value?.Stop ?? (Storage.Why is { } why && BookStop.AwaitsOperator(why) ? why : null),
        Closing = _closing,
        Models = Plan.Models,
        Map = Plan.Map,
        Memory = Plan.PartitionMemory,
        Filters = new FilterBudget(Plan.Options.CommandFilterBytes, Plan.Memory.HasOwnCommandFilters ? null : heads.Filters),
        Ids = Ids.Directory,
        HeadMemory = heads,
        FilterLoader = new FilterLoader(Plan.Scheduler, Plan.Time),
        Time = Plan.Time,
        Scheduler = Plan.Scheduler,
        Jobs = Plan.Jobs,
        Features = Plan.Features.Services,
        Transport = Plan.Seams.Transport(new NetworkTransport(_codec, Send, Plan.Seams.Carry)),
        Logging = Plan.Logging,
        IsObserved = Plan.Seams.ObservedAs is not null,
        Pace = Plan.Options.WarmStandby ? new StandbyPace(Plan.Scheduler, Plan.Time) : null,
        Consumers = Plan.ReadModels.Names,
        Arriving = (partition, epoch, end, token) => Task.WhenAll(
            Progress.ArriveAsync(Plan.ReadModels.Reactions, partition, epoch, end, token),
            Progress.Pauses.RefreshAsync(token),
            Ids.ArriveAsync(token),
            Task.WhenAll(Plan.Features.Arriving.Select(arrive => arrive(token)))),
        Replayed = Upgrade.ReplayedAsync,
        Leaving = Progress.LeaveAsync,
    };

    private BookFeeds NewFeeds()
    {
        var each = Math.Clamp(Plan.CursorBytes / Plan.Map.Count, ReadLimit.LeastBytes, JournalReader.MostCacheBytes);
        Plan.Account.AddCache("read-ahead", each * Plan.Map.Count, () => Router.Owners.Sum(owner => owner.Journal.Reader.IdleBytes));
        var feeds = new BookFeeds(Storage, _closing, Plan.Map, Router.FeedOf, Plan.Scheduler, Plan.Time)
        {
            Memory = Plan.Account, CacheBytes = each, Clock = Router.Clock,
        };
        Plan.Features.Owned.Add(owner => feeds.Limit(owner.Journal.Reader));
        return feeds;
    }

    private void TellFeatures(PartitionOwner owner) => Plan.Features.Owned.ForEach(owned => owned(owner));

    private IBookOwnership NewOwnership() => Network switch
    {
        null => WholeOwnership(),
        { HasOneOwner: true } network => new ElectedOwnership(
            WholeOwnership(), new SpreadOwnership(Storage, _agreement), () => network.ReachesOwner),
        _ => new SpreadOwnership(Storage, _agreement) { Level = Level },
    };

    private BookOwnership WholeOwnership() => new(Storage, _readiness, Plan.Scheduler, Plan.Time) { Level = Level };

    private LocalDeadLetters NewDeadLetters() => new(
        new LetterContext(
            Storage, Router, Plan.ReadModels.Options, Plan.ReadModels.Decoder, Plan.Jobs, Plan.Time,
            Plan.Logging.CreateLogger<ProjectionHost>()),
        name => !Progress.Switch.IsOff && Services.Features.OfType<ILetterSource>().FirstOrDefault(each => each.Name == name) is { } source
            ? source
            : Projections.ReplayTargetOf(name));

    /// <summary>Ordered builds may start before all partitions have an owner, and must retry even if a test has stopped the book's
    /// clock. Only a simulation has its own scheduler.</summary>
    private TransactionReaders OrderedReaders() => ReferenceEquals(Plan.Scheduler, Scheduler.ThreadPool)
        ? Client.Transactions with { Retries = new Retries(Plan.Options.RequestTimeout, Plan.Scheduler, TimeProvider.System) }
        : Client.Transactions;

    /// <summary>A stand-in must not depend on the owners, which may be out of reach.</summary>
    private TransactionReaders StandInReaders() =>
        Client.Transactions with { Source = () => new JournalSteps(Local, Feeds, Client.Partitions), Shared = null };

    private DeployWatch NewDeploys(ReadModels models) =>
        new(models, Progress, Storage, Feeds, Services.Tombstones, Plan.Time, Plan.Logging.CreateLogger<ProjectionHost>());

    private JournalTruncation NewTruncation() => new(Router, Services, (owner, plan, token) => Consumers.ReleaseAsync(owner, plan, token))
    {
        RequireStates = token => CategoryCheck.RequireAllAsync(Storage.Value!, Plan.Models.Now, Client.Partitions, token),
        CheckRawStream = Plan.Seams.CheckTruncation,
    };

    private BookNode NewNode(RemotePartitions? remote)
    {
        var log = new RemoteLog(Plan.Logging.CreateLogger(LogCategories.Rpc), Plan.Time);
        var server = new PartitionServer(Plan.Models, BookId, Local, Router.ArrivedAsync, Plan.Time, log)
        {
            FailedWork = Services.FailedWork,
        };
        var inbox = new MessageInbox(Router, _codec, log, Send, remote?.Folds);
        var moved = new MovedPartitions(() => Storage.Value?.Coordinator);
        return new BookNode(Router, server, inbox, moved, Plan.Models, BookId)
        {
            Network = Network,
            Ownership = Services.Ownership,
            CoordinatorAsync = CoordinatorAsync,
            Storage = Storage,
            Level = Level,
            Serving = new ServingWatch(this, Network is null ? null : _agreement),
            Leads = () => BuildLeads.Of(Projections),
        };
    }

    private async Task RequireConsumersAsync(CancellationToken cancellationToken)
    {
        await Projections.CheckedAsync(_readiness, cancellationToken).ConfigureAwait(false);
        if ((_readiness.Refusal ?? Projections.Models.Opening.Why) is { } why)
            throw why;
    }

    private async Task<ICoordinator> CoordinatorAsync(CancellationToken cancellationToken)
    {
        var opening = Storage.OpenedAsync(cancellationToken).AsTask();
        if (await Task.WhenAny(opening, _readiness.Failed).ConfigureAwait(false) != opening)
            throw await _readiness.Failed.ConfigureAwait(false);
        return (await opening.ConfigureAwait(false)).Coordinator;
    }

    private Guid BookId() => Storage.Value?.Id
        ?? throw new DaybookException(ErrorCode.Unavailable, $"The store of the book is not open: {Storage.Why?.Message}", Storage.Why);
}
