using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Outboxes;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>One outbox as the code that queues commands sees it, in an open book, a client of silos, or a host that is not running.
/// </summary>
internal sealed partial class OutboxSite
{
    private static readonly ConditionalWeakTable<IBookHost, ConcurrentDictionary<string, OutboxSite>> s_ofHosts = [];
    private static readonly TimeSpan s_wakeInterval = TimeSpan.FromMilliseconds(5);

    private readonly Lock _lock = new();
    private readonly DaybookBuilder? _builder;
    private readonly JobSupervisor _jobs;
    private readonly ConditionLog _failures;
    private string? _unannounced;
    private bool _isAnnouncing;

    private OutboxSite(string name, IBookHost host)
    {
        (Host, Name) = (host, name);
        IOutboxTable? table;
        if (host is Book book)
        {
            (_jobs, Options, Local) = (book.Features.Jobs, book.Options, book.Features.Services.Find<BookOutboxes>());
            table = Local?.Tables.GetValueOrDefault(name);
        }
        else
        {
            (_jobs, _builder) = (((BookHost)host).NewJobs(), ((BookHost)host).Builder);
            (Options, table) = (_builder.Options, _builder.Settings.Find<OutboxTables>()?.All.GetValueOrDefault(name)?.Invoke());
        }
        Table = table ?? throw OutboxTables.Missing(name, "This process");
        Sealing = new(this);
        _failures = new(Clock, TimeSpan.FromMinutes(1));
    }

    public IBookHost Host { get; }

    public string Name { get; }

    public IOutboxTable Table { get; }

    public DaybookOptions Options { get; }

    /// <summary>Null unless this process has opened the book.</summary>
    public BookOutboxes? Local { get; }

    public OutboxSealing Sealing { get; }

    public BookModel Model => _builder?.BuildModel() ?? Host.Local!.Model;

    public Scheduler Scheduler => _jobs.Scheduler;

    public TimeProvider Time => _jobs.Time;

    /// <summary>Keeps running when a test stops the book's clock.</summary>
    public TimeProvider Clock => Scheduler.RunningClock(Time);

    public static OutboxSite Of(IBookHost host, string name)
    {
        host = (host is LocalBookHost local ? local.Running : host.Local) ?? host;
        return s_ofHosts.GetOrAdd(host, static _ => new()).GetOrAdd(name, static (name, host) => new(name, host), host);
    }

    public void WarnUnsaved(OutboxEntry entry) => LogUnsaved(_jobs.Logger, entry.Type, entry.Id, Name);

    /// <summary>Wakes the relay, wherever it runs. If that fails, its next pass finds the row.</summary>
    public void Announce(string key)
    {
        if (Host is LocalBookHost)
            return;
        if (Local?.FindRelay(Name) is { } relay)
        {
            relay.Announce();
            return;
        }
        lock (_lock)
        {
            _unannounced = key;
            if (_isAnnouncing)
                return;
            _isAnnouncing = true;
        }
        _jobs.Start(new("outbox-wake") { Instance = Name, Time = Clock }, AnnounceAsync);
    }

    private async ValueTask<NextRun> AnnounceAsync(Job job, CancellationToken stop)
    {
        string? key;
        lock (_lock)
            (key, _isAnnouncing, _unannounced) = (_unannounced, _unannounced is not null, null);
        if (key is null)
            return NextRun.Done;
        try
        {
            var client = await Host.ConnectedAsync(stop).ConfigureAwait(false);
            await client.Partitions.QueryAsync(new RelayQuery(Name, key, awaitsRow: false), stop).ConfigureAwait(false);
        }
        catch (DaybookException e)
        {
            if (!TransientErrors.Is(e) && _failures.Observe(out _))
                LogNoRelay(_jobs.Logger, Name, e.Message);
        }
        return NextRun.After(s_wakeInterval);
    }

    [LoggerMessage(1840, LogLevel.Warning, "Commands wait in the outbox {Outbox}, because no process relays it: {Reason}")]
    private static partial void LogNoRelay(ILogger logger, string outbox, string reason);

    [LoggerMessage(1841, LogLevel.Warning, "The command {Type} with the id {Id} was queued in the outbox {Outbox}, but never saved")]
    private static partial void LogUnsaved(ILogger logger, string type, Guid id, string outbox);
}
