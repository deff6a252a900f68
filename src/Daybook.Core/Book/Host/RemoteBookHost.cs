using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// A client of a book that other processes own. It asks the cluster which book that is; calls wait for the response, up to
/// <see cref="DaybookOptions.RequestTimeout"/>.
/// </summary>
internal sealed class RemoteBookHost(
    DaybookBuilder builder, IServiceProvider services, IPartitionNetwork network,
    Func<Task<(Guid Book, int Partitions, PlacementRule Placement)>> describe, TimeProvider time, ILoggerFactory logging)
    : BookHost
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(1600));

    private readonly BookModel _model = builder.BuildModel();
    private readonly BookClosing _closing = new();
    private readonly Signal _connected = new(builder.Scheduler);
    private Task _connecting = Task.CompletedTask;
    private ReadModels? _readModels;
    private volatile string _why = "the host has not started yet";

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

    public override async ValueTask<BookClient> ConnectedAsync(CancellationToken cancellationToken)
    {
        if (Client is { } connected)
            return connected;
        _closing.Check();
        StartEarly();
        var late = builder.Scheduler.DelayAsync(builder.Setup.Options.RequestTimeout, time, cancellationToken);
        await Task.WhenAny(_connected.WaitForAsync(() => Client is not null, cancellationToken).AsTask(), late).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return Client ?? throw new DaybookException(ErrorCode.Unavailable, $"Not connected to a silo yet: {_why}. Nothing was written.");
    }

    protected override void Open()
    {
        if (builder.DocumentTypes.Count > 0)
        {
            var site = new ReadModelSite(() => Client?.Partitions.Map.Count, IsSpread: true)
            {
                WaitAtOwner = (projection, position, token) => Client?.Partitions.ProjectedAsync(projection, position, token) ?? default,
            };
            _readModels = builder.ReadModels(services, site, _closing, time, logging);
            _readModels.Opening.Start();
        }
        _connecting = ConnectAsync(_closing.Token);
    }

    protected override async Task CloseAsync()
    {
        await builder.Scheduler.YieldAsync().ConfigureAwait(false); // leaves the caller's lock
        _closing.Begin();
        await _connecting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_readModels is { } models)
            await models.DisposeAsync().ConfigureAwait(false);
        if (Client is { } client)
            await client.Models.Objects.ReleaseAsync().ConfigureAwait(false);
    }

    private async Task ConnectAsync(CancellationToken stopping)
    {
        await builder.Scheduler.YieldAsync().ConfigureAwait(false);
        for (var attempt = 1; Client is null && !stopping.IsCancellationRequested; attempt++)
        {
            try
            {
                var options = builder.Setup.Options;
                (var book, options.Partitions, options.Placement) = await describe().WaitAsync(stopping).ConfigureAwait(false);
                var models = new CurrentModel(_model, new InjectedObjects(services) { Time = time }) { Ambient = Ambient };
                Client = BookClient.Remote(models, book, network, _closing, options, builder.Scheduler, time, observedAs: "");
                _connected.Raise();
            }
            catch (Exception e)
            {
                _why = e.Message;
                await builder.Scheduler.DelayAsync(s_backoff.After(attempt), time, stopping)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }
}
