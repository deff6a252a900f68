using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Reactions;
using Daybook.Subjects;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>What the other packages of Daybook configure on a <see cref="DaybookBuilder"/>, and applications do not.</summary>
internal sealed class BookSetup(DaybookBuilder builder)
{
    /// <summary>Sending an entry to three bookies and flushing it there costs more than deciding many records.</summary>
    private const int LeastPipelinedRecordsInCluster = 16;

    private readonly List<Action<IServiceCollection, string?>> _services = [];
    private readonly List<Func<BookSeams, BookSeams>> _adjustments = [];
    private Func<IServiceProvider?, BookSeams> _seams = static _ => new();

    /// <summary>The options so far.</summary>
    public DaybookOptions Options => builder.Options;

    /// <summary>Whether a store was chosen for the read models.</summary>
    public bool HasProjectionSink => builder.HasProjectionSink;

    /// <inheritdoc cref="DaybookBuilder.DocumentJson"/>
    public JsonSerializerOptions DocumentJson => builder.DocumentJson;

    /// <summary>The keys of personal data that were chosen; null for none.</summary>
    public SubjectKeyRing? SubjectKeys { get; set; }

    /// <summary>The key store that comes with the chosen server; null if there is none, or the application has chosen its own.</summary>
    public ISubjectKeyStore? ServerKeys => SubjectKeys is { IsDefault: true, Store: { IsShared: true } store } ? store : null;

    /// <summary>Opens the chosen stores read-only if their book must migrate, and otherwise returns null. Only stores that change when
    /// they are opened for writing set it.</summary>
    public Func<CancellationToken, ValueTask<StoredBook?>>? OpenUnmigrated { get; set; }

    /// <summary>The parts that come from the container.</summary>
    public DeferredServices Deferred { get; private set; } = new();

    /// <summary>Puts tiers under the ledgers; null for none.</summary>
    public TierFactory? Tiers { get; private set; }

    /// <inheritdoc cref="MemoryShares.TierBytes"/>
    public long TierBytes => MemoryShares.Of(Options).TierBytes;

    /// <summary>The plugins; null for none.</summary>
    public IBookExtension? Extension { get; set; }

    /// <summary>Whether a test or tool opens it in place of the application's book. It must not take that book's work.</summary>
    public bool IsStandIn { get; set; }

    /// <summary>Configures the book of a <see cref="WarmUp"/> to keep its data in a folder; null to keep it in memory.</summary>
    public Action<DaybookBuilder, string>? WarmUpStore { get; set; }

    /// <summary>Lets a scenario observe the reactions; null outside of one.</summary>
    public Func<IReaction, IReaction>? WrapReaction { get; set; }

    /// <summary>Describes what the application has registered. Nothing can be registered afterwards.</summary>
    /// <exception cref="DaybookException">An option or registration is wrong; the message names it.</exception>
    public BookCatalog BuildCatalog() => BookCatalog.Of(builder.BuildModel());

    /// <summary>Registers a handler that was written for another library.</summary>
    /// <param name="constructor">Its parameters are those of a handler, without the command.</param>
    /// <param name="command">The type of the commands.</param>
    /// <param name="call">Given the command and the constructor's arguments, builds the call that returns the decision.</param>
    [RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
    public void AddHandler(ConstructorInfo constructor, Type command, Func<Expression, IEnumerable<Expression>, Expression> call) =>
        builder.Register(model => model.AddHandler(new HandlerCode(constructor, command, constructor.GetParameters(), call)));

    /// <summary>Opens the chosen ledger store and coordinator without starting a book on them. Writes nothing.</summary>
    public ValueTask<StoredBook> OpenStoresAsync(CancellationToken cancellationToken) => StoredBook.AttachAsync(
        token => DaybookBuilder.Chosen(builder.Ledgers, "ledgers")(token),
        token => DaybookBuilder.Chosen(builder.Coordinator, "coordinator")(token), cancellationToken);

    /// <summary>Opens the book in the chosen stores for an import, or creates it. No partition is owned yet.</summary>
    public ValueTask<StoredBook> OpenForImportAsync(CancellationToken cancellationToken) => StoredBook.OpenAsync(
        token => DaybookBuilder.Chosen(builder.Ledgers, "ledgers")(token),
        token => DaybookBuilder.Chosen(builder.Coordinator, "coordinator")(token), tiers: null, check: static _ => { },
        PartitionMap.For(builder.Options), choice: null, builder.Scheduler.NewRandom(), cancellationToken);

    /// <summary>Declares tenants when the projections have been added. The book may be open already.</summary>
    /// <inheritdoc cref="TenantTables.Check" path="/exception"/>
    public void SeparateTenants()
    {
        builder.SeparateTenants();
        TenantTables.Check(builder.Projections.Tables);
    }

    public void UseTiers(TierFactory tiers) => Tiers = tiers;

    /// <summary>Undoes tiers, the joining of a cluster with the services that it adds, and lookups in the container.</summary>
    public void LeaveOutServers()
    {
        (Tiers, IsStandIn) = (null, true);
        UseSeams(static _ => new());
        _services.Clear();
        Deferred = new();
    }

    /// <summary>Replaces the stores with memory, and leaves out everything that has an effect outside the process. The services stay
    /// registered. For a program that a build tool runs only to inspect it.</summary>
    public void Disconnect()
    {
        (Tiers, Extension, IsStandIn) = (null, null, true);
        UseSeams(static _ => new());
        builder.Projections.KeepDocumentsOnly();
        builder.UseMemory().UseSubjectKeys(new MemorySubjectKeyStore())
            .UseProjectionSink(_ => new(new MemoryProjections(builder.DocumentJson)));
    }

    /// <summary>Has a cluster decide which partitions this process owns. Both functions get the services of the host, if any.</summary>
    public void JoinCluster<TNetwork>(Func<IServiceProvider?, TNetwork> network, Func<IServiceProvider?, ICachePeers> peers)
        where TNetwork : IPartitionNetwork =>
        UseSeams(services => new BookSeams
        {
            Network = network(services),
            CachePeers = peers(services),
            Limits = static limits => limits with { LeastPipelinedRecords = LeastPipelinedRecordsInCluster },
        });

    /// <summary>Joins a cluster in which one process owns all partitions (<see cref="IPartitionNetwork.HasOneOwner"/>).</summary>
    public void JoinCluster(Func<IServiceProvider?, ClusterNetwork> network) =>
        UseSeams(services => new BookSeams { Network = network(services) });

    /// <summary>Lets a check reject a truncation, by throwing for a stream that belongs to no aggregate.</summary>
    public void CheckTruncation(Action<StreamId> check) => Adjust(seams => seams with { CheckTruncation = check });

    /// <summary>Names what grain classes store in the book, so that a rename is reported. The function is called when it opens.</summary>
    public void DeclareGrains(Func<IEnumerable<(string Class, string Name)>> names)
    {
        builder.Register(model => model.HostKeys.Add(new KeyShape(StoredKind.Grains, "grains", Uses())));

        IEnumerable<KeyUse> Uses()
        {
            foreach (var (site, name) in names())
                yield return new(site, KeyForm.OfConstant(name));
        }
    }

    /// <summary>Names the event types of a reaction that finds its handlers at run time, for the checks at the start.</summary>
    public void DeclareHandledEvents(Type reaction, Func<HashSet<Type>> types) => builder.Projections.HandledEvents[reaction] = types;

    /// <summary>Adds services to the container of the host that the book is added to.</summary>
    /// <param name="add">Gets the services and the key of the book, if it has one.</param>
    public void AddServices(Action<IServiceCollection, string?> add) => _services.Add(add);

    /// <summary>Registers a <see cref="BookHost"/> that opens the book, and everything that applications inject from it.</summary>
    /// <param name="services">The container.</param>
    /// <param name="key">The key of the book; null for none.</param>
    /// <param name="logger">Gets the log of the book's start and stop.</param>
    public void RegisterBook(IServiceCollection services, string? key, Func<IServiceProvider, ILogger> logger)
    {
        if (key is not null)
            Adjust(seams => seams with { ObservedAs = key });
        _services.ForEach(add => add(services, key));
        Register(services, key, (provider, time, logging) => new LocalBookHost(builder, provider, time, logging, logger(provider)));
        services.AddKeyedSingleton(key, (provider, _) => (IBookStatus)provider.GetRequiredKeyedService<BookHost>(key));
        services.AddKeyedSingleton(key, (provider, _) => (IPersonalData)provider.GetRequiredKeyedService<BookHost>(key));
    }

    /// <summary>Registers a <see cref="BookHost"/> that is a client of a cluster, and the services that it provides.</summary>
    /// <param name="services">The container.</param>
    /// <param name="network">Reaches the cluster.</param>
    /// <param name="describe">Asks the cluster which book it has. Gets the id to prefer if the silos disagree.</param>
    public void RegisterClient(
        IServiceCollection services, Func<IServiceProvider, ClusterNetwork> network,
        Func<IServiceProvider, Guid?, Task<DescribedBook>> describe)
    {
        builder.Register(model => model.IsClient = true);
        Register(services, null, (provider, time, logging) =>
            new RemoteBookHost(builder, provider, network(provider), id => describe(provider, id), time, logging));
    }

    /// <summary>Replaces the parts that depend on where the book runs: in a cluster or in a simulation.</summary>
    public void UseSeams(Func<IServiceProvider?, BookSeams> seams) => _seams = seams;

    /// <summary>Changes those parts, whichever were chosen.</summary>
    public void Adjust(Func<BookSeams, BookSeams> adjust) => _adjustments.Add(adjust);

    public BookSeams SeamsFor(IServiceProvider? services) => _adjustments.Aggregate(_seams(services), (seams, adjust) => adjust(seams));

    private void Register(IServiceCollection services, string? key, Func<IServiceProvider, TimeProvider, ILoggerFactory, BookHost> create)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddKeyedSingleton(key, (provider, _) =>
        {
            Deferred.Resolve(provider);
            var logging = new SafeLoggerFactory(provider.GetRequiredService<ILoggerFactory>());
            return create(provider, provider.GetRequiredService<TimeProvider>(), logging);
        });
        services.AddKeyedSingleton(key, (_, _) => BuildCatalog());
        Add<IBookHost>(host => host);
        Add<IDaybook>(host => host);
        Add<Func<ReadModels>>(host => () => host.ReadModels);
        Add<Func<TenantScope>>(host => () => host.Ambient.DataScope);
        Add(host => host.Streams);
        Add<IProjections>(host => new RoutedProjections(host));
        Add<IDeadLetters>(host => new AmbientDeadLetters(new RoutedDeadLetters(host), host.Ambient));
        builder.Projections.Services.ForEach(add => add(services, key));

        void Add<T>(Func<BookHost, T> of)
            where T : class => services.AddKeyedSingleton(key, (provider, _) => of(provider.GetRequiredKeyedService<BookHost>(key)));
    }
}
