using Daybook.Coordination;
using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Ledgers;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>What a book is opened on, each part to be opened once or many times.</summary>
internal sealed record BookPlan
{
    public required Func<CancellationToken, ValueTask<ILedgerStore>> Ledgers { get; init; }

    public required Func<CancellationToken, ValueTask<ICoordinator>> Coordinator { get; init; }

    public TierFactory? Tiers { get; init; }

    public RetentionRules? Retention { get; init; }

    /// <summary>The naming that the application has chosen; null to leave it to the book.</summary>
    public KeyNaming? KeyNaming { get; init; }

    public bool AllowsMissingKeys { get; init; }

    public required ReadModelPlan ReadModels { get; init; }

    public required CurrentModel Models { get; init; }

    public required DaybookOptions Options { get; init; }

    public required Scheduler Scheduler { get; init; }

    public required BookSeams Seams { get; init; }

    /// <summary>Has this process serve what the processes of the book have agreed on; null when there is nothing to agree on.</summary>
    public Func<StoredBook, bool, CancellationToken, ValueTask>? Agree { get; init; }

    /// <summary>Receives the book before it is started. An exception keeps it from that.</summary>
    public required Action<Book> Made { get; init; }
}

/// <summary>Puts a book together and starts it.</summary>
internal static partial class BookFactory
{
    public static Book Start(BookPlan plan, TimeProvider time, ILoggerFactory logging)
    {
        var (options, parts, readiness, closing) = (plan.Options, new OwnedParts(), new BookReadiness(plan.Scheduler), new BookClosing());
        var limits = plan.Seams.Limits(LimitsOf(options));
        var logger = logging.CreateLogger<Book>();
        foreach (var warning in plan.Models.Now.Warnings.Texts)
            LogModelWarning(logger, warning);
        var storage = parts.Own(new Opening<StoredBook>(
            "store of the book", token => OpenStorageAsync(plan, limits, time, logging, token), readiness, plan.Scheduler, time, logger));
        var models = parts.Own(new ReadModels(plan.ReadModels, readiness, closing, time, logging));
        var projections = parts.Own(new BookProjections(new ProjectionSet(models, storage), options.Partitions, closing));
        Func<Guid> id = () => IdOf(storage);
        var (codec, agreement) = (new MessageCodec(plan.Models, id), new BookAgreement(plan.Agree, storage));
        var network = plan.Seams.Network;
        Action<PartitionId, byte[]>? send = network is null ? null : network.Send;
        var services = new PartitionServices
        {
            Ownership = parts.Own<IBookOwnership>(plan.Seams.Network is null
                ? new BookOwnership(storage, readiness, plan.Scheduler, time)
                : new SpreadOwnership(storage, agreement)),
            Readiness = readiness,
            Closing = closing,
            Models = plan.Models,
            Map = new PartitionMap(options.Partitions),
            Limits = limits,
            CommandWindow = options.CommandWindow,
            Time = time,
            Scheduler = plan.Scheduler,
            Transport = plan.Seams.Transport(new NetworkTransport(codec, send, plan.Seams.Carry)),
            Logging = logging,
        };
        projections.Unsent = plan.ReadModels.SendsTimers ? null : new UnsentTimers(services, logger);
        var router = parts.Own(new PartitionRouter(services, projections.Attach));
        var local = new LocalPartitionClient(
            router, new AdmissionLimit(options.MaxRequestsInFlight, plan.Scheduler, time), projections,
            new JournalTruncation(router, services, projections.SettleAsync), agreement,
            new SubscriptionRecords(storage, closing, new SubscriptionSizeWarning(logger, time)));
        var feeds = new BookFeeds(storage, closing, options.Partitions, router.HeadOf, plan.Scheduler, time);
        var log = new RemoteLog(logging.CreateLogger(LogCategories.Rpc), time);
        var remote = network is null ? null
            : new RemotePartitions(plan.Models, id, options, network.AskAsync, closing, plan.Scheduler, time);
        var partitions = remote is null ? (IPartitionClient)local : new RoutedPartitions(router, local, remote);
        var client = BookClient.For(plan.Models, partitions, feeds, options, plan.Scheduler, time, plan.Seams.ObservedAs);
        var node = new BookNode(router, new PartitionServer(plan.Models, id, local, router.ArrivedAsync, time, log),
            new MessageInbox(router, codec, log, send, remote?.Folds), new MovedPartitions(() => storage.Value?.Coordinator), plan.Models,
            id) { Network = network };
        var book = new Book(client, local, node, router, projections, feeds, parts, options)
        {
            Storage = storage,
            Scheduler = plan.Scheduler,
            Time = time,
            NewProjections = added =>
                new ProjectionSet(new ReadModels(added, new BookReadiness(plan.Scheduler), closing, time, logging), storage),
            Expiry = plan.Retention is { } rules ? parts.Own(new ExpiryWorker(router, services, rules, projections.SettleAsync)) : null,
        };
        if (plan.Seams.ObservedAs is { } name)
            parts.Own(new BookGauges(name, () => book.Partitions, () => book.Projections.Status));
        book.PersonalData = new BookPersonalData(book.Checked, book.Streams, book, router);
        if (ForgottenSubjects.Following(book.Checked, router) is { } following)
            parts.Own(following).Start();
        plan.Made(book);
        book.Start(new BookStart(storage, models.Opening, router, services.Ownership, projections, readiness, agreement)
        {
            CheckedAsync = CheckedStart.Begin(book, plan, router, parts, logger),
        });
        book.Expiry?.Start();
        parts.Own(new BackgroundWork(new EndedBook(storage, router, plan.Scheduler, time).RunAsync, plan.Scheduler)).Start();
        return book;
    }

    private static async ValueTask<StoredBook> OpenStorageAsync(
        BookPlan plan, PartitionLimits limits, TimeProvider time, ILoggerFactory logging, CancellationToken cancellationToken)
    {
        var storage = await StoredBook.OpenAsync(
            plan.Ledgers, plan.Coordinator,
            plan.Tiers is { } tiers ? (ledgers, records) => tiers(ledgers, records, plan.Seams.CachePeers, plan.Scheduler, time, logging)
                : null,
            ledgers => Check(limits, ledgers), plan.Options.Partitions, plan.KeyNaming, plan.Scheduler.NewRandom(), cancellationToken)
            .ConfigureAwait(false);
        try
        {
            await new ShapeCheck(storage, plan.Models.Now.Shapes) { SendsCommands = plan.Seams.Network is not null }
                .AdmitAsync(logging.CreateLogger<Book>(), records: true, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await storage.DisposeAsync().ConfigureAwait(false);
            throw;
        }
        plan.Models.Naming = storage.Naming;
        if (storage.Naming.Chosen is null)
            LogMixedNaming(logging.CreateLogger<Book>());
        return storage;
    }

    private static Guid IdOf(Opening<StoredBook> storage) => storage.Value?.Id
        ?? throw new DaybookException(ErrorCode.Unavailable, $"The store of the book is not open: {storage.Why?.Message}", storage.Why);

    private static PartitionLimits LimitsOf(DaybookOptions options) => new()
    {
        MaxRecordBytes = options.MaxRecordBytes,
        SnapshotEvery = options.SnapshotEvery,
        CachedStates = options.CachedStates,
        RecoveryPointEvery = options.RecoveryPointEvery,
        MaxStreams = options.MaxStreamsPerTransaction,
        LedgerBytes = options.LedgerBytes,
        HandlerTimeout = options.HandlerTimeout,
    };

    private static void Check(PartitionLimits limits, ILedgerStore ledgers)
    {
        var needed = limits.BatchBytes + (2L * limits.MaxRecordBytes);
        if (needed > ledgers.MaxEntryBytes)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"With the option {nameof(DaybookOptions)}.{nameof(DaybookOptions.MaxRecordBytes)} at {limits.MaxRecordBytes}, the " +
                $"ledger store must take entries of {needed} bytes; it takes at most {ledgers.MaxEntryBytes}. Lower that option, or " +
                "raise the limit of the store.");
    }

    [LoggerMessage(1202, LogLevel.Warning, "The model may have a mistake: {Finding}")]
    private static partial void LogModelWarning(ILogger logger, string finding);

    [LoggerMessage(1203, LogLevel.Warning, "The book may have two spellings of decimal and time keys; choose one with UseKeyNaming")]
    private static partial void LogMixedNaming(ILogger logger);
}
