using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Operations;

/// <summary>A book in a host, or a client of one, with what its queries remember between requests.</summary>
internal sealed class RunningBook : IBookSource, IDisposable
{
    private readonly IServiceProvider _services;
    private readonly string? _key;

    /// <param name="services">The container of the host.</param>
    /// <param name="key">The service key of the book; null for none.</param>
    /// <param name="plugins">Lists the plugins that serve in this process.</param>
    public RunningBook(IServiceProvider services, string? key, Func<IEnumerable<PluginRow>> plugins)
    {
        (_services, _key, Plugins) = (services, key, plugins);
        Time = services.GetRequiredService<TimeProvider>();
        Watch = new BookWatch(this);
        OtherLetters = new LetterCounts(this);
        Replicas = new ReplicaWatch(Time);
        Meter = new CommandMeter(Time, key);
        Failures = new RecentFailures(Time);
        services.GetRequiredService<ILoggerFactory>().AddProvider(Failures);
    }

    public TimeProvider Time { get; }

    public BookWatch Watch { get; }

    public LetterCounts OtherLetters { get; }

    public ReplicaWatch Replicas { get; }

    public CommandMeter Meter { get; }

    public RecentFailures Failures { get; }

    public Func<IEnumerable<PluginRow>> Plugins { get; }

    /// <inheritdoc cref="IBookHost.Local"/>
    public Book? Local => IBookHost.Of(Injected)?.Local;

    /// <summary>The ledgers and records; null in a client of silos, and while the stores are not open.</summary>
    public StoredBook? Stored => Local?.Storage.Value;

    /// <summary>Null whenever <see cref="Stored"/> is.</summary>
    public ConsumerRegistry? Consumers => Stored is null ? null : Local!.Engine.Consumers;

    /// <summary>Rebuilds read models while they are read; null where that is not supported.</summary>
    public ISupervisedSink? Builds => Host.Builds;

    /// <summary>Moves partitions; null in a book that one process owns.</summary>
    public IPartitionNetwork? Network => Host.Network;

    public IDeadLetters DeadLetters => new RoutedDeadLetters(Host);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the stores are not open, and no request should wait for
    /// them.</exception>
    public BookAdmin Admin => Local?.Storage.Why is { } why
        ? throw new DaybookException(ErrorCode.Unavailable, $"The store of the book is not open: {why.Message}", why)
        : Injected.Admin;

    private IBookHost Host => _services.GetRequiredKeyedService<IBookHost>(_key);

    private IDaybook Injected => _services.GetRequiredKeyedService<IDaybook>(_key);

    /// <exception cref="DaybookException">The book is not open, or the application has replaced it with its own object.</exception>
    public ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken) =>
        IBookHost.Of(Injected)?.ConnectedAsync(cancellationToken) ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"The dashboard shows the book that AddDaybook injects; '{Injected.GetType()}' has replaced it.");

    /// <inheritdoc cref="IPartitionClient.QueryAsync"/>
    public async Task<TResponse> QueryAsync<TResponse>(RpcRequest<TResponse> query, CancellationToken cancellationToken)
    {
        var client = await ConnectedAsync(cancellationToken).ConfigureAwait(false);
        return await client.Partitions.QueryAsync(query, cancellationToken).ConfigureAwait(false);
    }

    /// <returns>Null where the stores are out of reach, and for a partition that never had an owner.</returns>
    public ValueTask<StoredJournal?> ReadJournalAsync(PartitionId partition, CancellationToken cancellationToken) =>
        Stored?.ReadJournalAsync(partition, cancellationToken) ?? default;

    public async Task<Outcome?> OutcomeOfAsync(CommandId command, CancellationToken cancellationToken)
    {
        var client = await ConnectedAsync(cancellationToken).ConfigureAwait(false);
        return await client.OutcomeOfAsync(command, null, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The status of an owner says whether it is in doubt, so the others need not be asked.</summary>
    public async Task<(IReadOnlyList<PartitionId> Candidates, IReadOnlyList<PartitionId> Silent)> FindInDoubtAsync(
        CancellationToken cancellationToken)
    {
        var partitions = (await Watch.LookAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions;
        return ([.. partitions.Where(status => status.InDoubtFor > TimeSpan.Zero).Select(status => status.Partition)],
            [.. partitions.Where(status => status.OwnedBy is null).Select(status => status.Partition)]);
    }

    public async Task<InDoubtReport?> TransactionsOfAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        try
        {
            return await QueryAsync(new InDoubtQuery(partition, asksAgain: false), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return null;
        }
    }

    public Task<IReadOnlyList<DeadLetter>> DeadLettersAsync(string? reaction, CancellationToken cancellationToken) =>
        DeadLetters.ListAsync(reaction, cancellationToken).AsTask();

    public async Task<IEnumerable<string>?> ReactionsAsync(CancellationToken cancellationToken)
    {
        var running = (await Watch.LookNowAsync(cancellationToken).ConfigureAwait(false)).Report.Projections;
        var recorded = Consumers is { } registry ? await registry.ReactionsAsync(cancellationToken).ConfigureAwait(false) : [];
        return running.Select(status => status.Projection.Name).Concat(recorded)
            .Where(name => name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal))
            .Concat(Host.Local?.Features.Services.OfType<ILetterSource>().Select(source => source.Name) ?? []);
    }

    public ValueTask<bool> AreSideEffectsOffAsync(CancellationToken cancellationToken) => Admin.AreSideEffectsOffAsync(cancellationToken);

    public Task<UpgradeStatus> UpgradeStatusAsync(CancellationToken cancellationToken) =>
        Admin.GetUpgradeStatusAsync(cancellationToken).AsTask();

    public void Dispose() => Meter.Dispose();
}
