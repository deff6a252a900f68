using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// A client of a book that other processes own. It asks the cluster which book that is; calls wait for the response, up to
/// <see cref="DaybookOptions.RequestTimeout"/>.
/// </summary>
internal sealed class RemoteBookHost(
    DaybookBuilder builder, IServiceProvider services, ClusterNetwork network,
    Func<Guid?, Task<DescribedBook>> describe, TimeProvider time, ILoggerFactory logging)
    : BookHost
{
    private readonly BookModel _model = builder.BuildModel();
    private readonly BookClosing _closing = new();
    private Job? _connecting;
    private ReadModels? _readModels;

    public ClientConnection Connection { get; } = new(
        network, describe, builder.Setup.Options.RequestTimeout, builder.Scheduler, time, logging.CreateLogger(LogCategories.Rpc));

    /// <summary>Null until it has connected.</summary>
    public RemotePartitions? Remote => Client?.Partitions as RemotePartitions;

    public override DaybookBuilder Builder => builder;

    public override Book? Local => null;

    public override IPartitionNetwork Network => network;

    public override ReadModels ReadModels => OwnReadModels ?? throw BookClosing.Error("The host has not started yet.");

    /// <summary>Null if it has no projections, or has not started.</summary>
    public ReadModels? OwnReadModels
    {
        get
        {
            StartEarly();
            return _readModels;
        }
    }

    public override ReservedKeys Reserved => builder.Reserved;

    public override AmbientTenant Ambient => builder.Ambient;

    public override ISupervisedSink? Builds => _readModels?.Builds;

    public override JobSupervisor NewJobs() => new(builder.Scheduler, time, logging.CreateLogger(JobSupervisor.LogCategory));

    public override async ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken)
    {
        if (Client is { } connected && Connection.Replaced is null)
            return connected;
        _closing.Check();
        StartEarly();
        await Connection.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        return Client!;
    }

    /// <summary>The partitions without an owner, and read models that cannot be opened or belong to another book.</summary>
    public async Task<Dictionary<string, object>> FindProblemsAsync(CancellationToken cancellationToken)
    {
        var found = (Remote?.Map.All ?? []).Where(partition => !network.IsOwned(partition))
            .ToDictionary(partition => $"partition {partition}", _ => (object)"has no owner that responds");
        try
        {
            foreach (var gate in _readModels?.Opened().Gates.Values.Where(gate => gate.Sampler is not null) ?? [])
            {
                var book = await Connection.ConnectedAsync(cancellationToken).ConfigureAwait(false);
                if (gate.MismatchIn(await gate.Sampler!.NowAsync(cancellationToken).ConfigureAwait(false), book) is { } mismatch)
                    found[$"projection {gate.Projection}"] = mismatch.Message;
            }
        }
        catch (DaybookException e)
        {
            found["read models"] = e.Message;
        }
        return found;
    }

    protected override void Open()
    {
        if (builder.DocumentTypes.Count > 0)
        {
            var site = new ReadModelSite(() => Client?.Partitions.Map.Count, IsSpread: true)
            {
                WaitAtOwner = (projection, position, token) => Client?.Partitions.ProjectedAsync(projection, position, token) ?? default,
                ConfirmBook = Connection.ConfirmAsync,
                Cursors = new(async token =>
                    await CursorKeyQuery.AskAsync(await ConnectedAsync(token).ConfigureAwait(false), token).ConfigureAwait(false)),
                Index = () => Client!.Replies.Index,
                RequestTimeout = builder.Setup.Options.RequestTimeout,
            };
            _readModels = builder.ReadModels(services, site, _closing, time, logging);
            _readModels.Store = new DeferredStreams(this);
            _readModels.Opening.Start();
        }
        _connecting = Connection.Start(Connect);
    }

    protected override async Task CloseAsync()
    {
        await builder.Scheduler.YieldAsync().ConfigureAwait(false); // leaves the caller's lock
        _closing.Begin();
        if (_connecting is { } connecting)
            await connecting.DisposeAsync().ConfigureAwait(false);
        if (_readModels is { } models)
            await models.DisposeAsync().ConfigureAwait(false);
        if (Client is { } client)
            await client.Models.Objects.ReleaseAsync().ConfigureAwait(false);
    }

    private void Connect(Guid book, int partitions, PlacementRule placement)
    {
        var options = builder.Setup.Options;
        (options.Partitions, options.Placement) = (partitions, placement);
        var models = new CurrentModel(_model, new InjectedObjects(services) { Time = time }) { Ambient = Ambient };
        var declared = builder.Projections.Waited;
        var waits = new ReplySetup(_readModels, () => _readModels?.Waited ?? declared, builder.ReplyTimeout);
        Client = BookClient.Remote(models, book, Connection, _closing, options, builder.Scheduler, time, observedAs: "", waits);
    }
}
