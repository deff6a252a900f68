using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Outboxes;

/// <summary>One outbox as the code that queues commands sees it, in a process with the book or in a client of silos.</summary>
internal sealed partial class OutboxSite
{
    private static readonly ConditionalWeakTable<IBookHost, ConcurrentDictionary<string, OutboxSite>> s_ofHosts = [];
    private static readonly TimeSpan s_wakeInterval = TimeSpan.FromMilliseconds(5);

    private readonly Lock _lock = new();
    private readonly PlainTypes _plainTypes;
    private readonly BookOutboxes? _local;
    private readonly JobSupervisor _jobs;
    private readonly ConditionLog _failures;
    private string? _unannounced;
    private bool _isAnnouncing;

    private OutboxSite(string name, IBookHost host)
    {
        (Host, Name) = (host, name);
        IOutboxTable? table;
        if (host is RemoteBookHost client)
        {
            (_jobs, Options) = (client.NewJobs(), client.Builder.Options);
            table = client.Builder.Settings.Find<OutboxTables>()?.All.GetValueOrDefault(name)?.Invoke();
        }
        else
        {
            var book = host.Local!;
            (_jobs, Options, _local) = (book.Features.Jobs, book.Options, book.Features.Services.Find<BookOutboxes>());
            table = _local?.Tables.GetValueOrDefault(name);
        }
        Table = table ?? throw OutboxTables.Missing(name, "This process");
        _plainTypes = new(Clock);
        _failures = new(Clock, TimeSpan.FromMinutes(1));
    }

    public IBookHost Host { get; }

    public string Name { get; }

    public IOutboxTable Table { get; }

    public DaybookOptions Options { get; }

    public BookModel Model => Host.Local?.Model ?? ((RemoteBookHost)Host).Builder.BuildModel();

    public Scheduler Scheduler => _jobs.Scheduler;

    public TimeProvider Time => _jobs.Time;

    /// <summary>Keeps running when a test stops the book's clock.</summary>
    public TimeProvider Clock => Scheduler.RunningClock(Time);

    public static OutboxSite Of(IBookHost host, string name)
    {
        host = host.Local ?? host;
        return s_ofHosts.GetOrAdd(host, static _ => new()).GetOrAdd(name, static (name, host) => new(name, host), host);
    }

    /// <summary>A client has no keys and may not see all marks, so it asks a silo, unless that has just found the type plain.</summary>
    public async ValueTask<OutboxEntry> SealAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        if (_local is null && _plainTypes.IsRecent(entry.Type))
            return entry;
        var encrypted = _local is not null ? await _local.SealAsync(entry, cancellationToken).ConfigureAwait(false)
            : await SealOnSiloAsync(entry, cancellationToken).ConfigureAwait(false);
        if (encrypted is null)
            _plainTypes.Note(entry.Type, Model);
        else
            _plainTypes.Remove(entry.Type);
        return encrypted ?? entry;
    }

    /// <summary>Wakes the relay, wherever it runs. If that fails, its next full pass finds the row.</summary>
    public void Announce(string key)
    {
        if (_local?.FindRelay(Name) is { } relay)
        {
            relay.Wake(key);
            return;
        }
        lock (_lock)
        {
            _unannounced = OutboxScan.Least(_unannounced, key);
            if (_isAnnouncing)
                return;
            _isAnnouncing = true;
        }
        _jobs.Start(new("outbox-wake") { Instance = Name, Time = Clock }, AnnounceAsync);
    }

    private async ValueTask<OutboxEntry?> SealOnSiloAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            var client = await Host.ConnectedAsync(cancellationToken).ConfigureAwait(false);
            return await client.Partitions.QueryAsync(new SealQuery(Name, entry), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.IsTransient && _plainTypes.Contains(entry.Type))
        {
            return null; // an outage of the silos must not fail the application's transaction
        }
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
}
