using Daybook.Core.Model;
using Daybook.Orleans.Partitions;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Clients;

/// <summary>
/// The book of a cluster, used by a process that owns nothing of it. Learns from the cluster which book that is. What is sent before waits,
/// for as long as requests do.
/// </summary>
internal sealed class ClientBook(DaybookBuilder builder, IServiceProvider services, GrainNetwork network, TimeProvider time,
    ILoggerFactory logging)
    : BackgroundService, IDaybook, IProjections, IReadModelSource, IConnectedBook, IBookHost
{
    private readonly BookModel _model = builder.BuildModel();
    private readonly BookClosing _closing = new();
    private readonly Signal _connected = new(builder.Scheduler);
    private ReadModels? _readModels;
    private volatile BookClient? _client;
    private volatile string _why = "the host has not started yet";

    public Book? Local => null;

    public IEventStore Streams => field ??= new OpeningStreams(async token => (await ConnectedAsync(token).ConfigureAwait(false)).Streams);

    /// <summary>None: projections run where their partitions are owned.</summary>
    public IReadOnlyList<ProjectionStatus> Status => [];

    public ReadModels ReadModels => _readModels ?? throw BookClosing.Error("The host has not started yet.");

    public ISupervisedSink? Builds => _readModels?.Builds;

    public ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull =>
        _client is { } connected ? connected.SendAsync(command, id, options, cancellationToken)
            : SendWhenConnectedAsync(command, id, options, cancellationToken);

    public async ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) =>
        await (await ConnectedAsync(cancellationToken).ConfigureAwait(false)).SendAsync(name, body, id, options,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null,
        CancellationToken cancellationToken = default) =>
        await (await ConnectedAsync(cancellationToken).ConfigureAwait(false)).OutcomeOfAsync(id, aggregate,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted,
        CancellationToken cancellationToken = default) =>
        await (await ConnectedAsync(cancellationToken).ConfigureAwait(false)).PositionsOfAsync(accepted,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<Aggregate<TState>> ReadAsync<TState>(object key, StreamVersion? at = null,
        CancellationToken cancellationToken = default)
        where TState : class =>
        await (await ConnectedAsync(cancellationToken).ConfigureAwait(false)).ReadAsync<TState>(key, at,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask<JournalOffset> TruncateAsync(PartitionId partition, JournalOffset before,
        CancellationToken cancellationToken = default) =>
        await (await ConnectedAsync(cancellationToken).ConfigureAwait(false)).TruncateAsync(partition, before,
            cancellationToken).ConfigureAwait(false);

    public async ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default) =>
        await (await ConnectedAsync(cancellationToken).ConfigureAwait(false)).ProjectedAsync(projection, position,
            cancellationToken).ConfigureAwait(false);

    public void Retry(string projection, PartitionId partition) => throw NotHere();

    public void Skip(string projection, Position position) => throw NotHere();

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (builder.DocumentTypes.Count > 0)
        {
            _readModels = builder.ReadModels(services, _closing, time, logging);
            _readModels.Opening.Start();
        }
        return base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        _closing.Begin();
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        if (_readModels is { } models)
            await models.DisposeAsync().ConfigureAwait(false);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await builder.Scheduler.YieldAsync().ConfigureAwait(false);
        var grains = services.GetRequiredService<IGrainFactory>();
        var backoff = new Backoff(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(1600));
        for (var attempt = 1; _client is null; attempt++)
        {
            try
            {
                _client = Connect(await grains.GetGrain<IRelayGrain>(0).DescribeAsync().WaitAsync(stoppingToken).ConfigureAwait(false));
                _connected.Raise();
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                _why = e.Message;
                await builder.Scheduler.DelayAsync(backoff.After(attempt), time, stoppingToken)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private BookClient Connect(BookDescription book)
    {
        var options = builder.Options;
        options.Partitions = book.Partitions;
        var models = new CurrentModel(_model, new InjectedObjects(services));
        return BookClient.Remote(models, book.Book, network, _closing, options, builder.Scheduler, time, observedAs: "");
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: no silo has answered yet.</exception>
    public async ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken)
    {
        if (_client is { } connected)
            return connected;
        _closing.Check();
        var late = builder.Scheduler.DelayAsync(builder.Options.RequestTimeout, time, cancellationToken);
        await Task.WhenAny(_connected.WaitForAsync(() => _client is not null, cancellationToken).AsTask(), late).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return _client ?? throw new DaybookException(ErrorCode.Unavailable,
            $"No silo has told yet which book the cluster has: {_why}. Nothing was written.");
    }

    private async ValueTask<Outcome> SendWhenConnectedAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options, CancellationToken cancellationToken)
        where TCommand : notnull => await (await ConnectedAsync(cancellationToken).ConfigureAwait(false))
            .SendAsync(command, id, options, cancellationToken).ConfigureAwait(false);

    private static DaybookException NotHere() =>
        new(ErrorCode.NotOwner, "A projection is retried or skipped on the silo that has its partition; this process is a client.");
}
