using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;
using Microsoft.Extensions.Logging;

namespace Daybook.Testing.Tests.Lives;

/// <summary>One process of the application, from its start to its end.</summary>
internal sealed class Server
{
    /// <summary>The interval of retention and offloading: longer than a life runs in one process, so that only a step does them.</summary>
    public static readonly TimeSpan Never = TimeSpan.FromHours(2);

    private readonly SimulatedProcess _process;
    private readonly SimulatedSession _session;

    /// <summary>Starts the book in a new process, without waiting for it.</summary>
    public Server(SimulatedScheduler scheduler, Calendar calendar, Site site, DaybookBuilder book, Outside outside, ILoggerFactory log)
    {
        _process = new SimulatedProcess(scheduler, TimeSpan.Zero, calendar);
        _session = new SimulatedSession(_process, scheduler);
        Book = book.UseScheduler(_process)
            .Configure(options => options.Partitions = site.Layout.Partitions).UsePlacement(site.Layout.Groups.Rule)
            .UseLedgers(_ => new(site.Ledgers))
            .UseCoordinator(_ => new(new ProcessCoordinator(site.Records, site.Leases, _session, static (_, value) => value)))
            .Start(outside, _process.Time, log);
    }

    /// <summary>Null once the process has ended.</summary>
    public Book? Book { get; private set; }

    /// <summary>Ends the process in order, unless it has ended already.</summary>
    public async Task StopAsync()
    {
        if (Book is not { } book)
            return;
        Book = null;
        await book.DisposeAsync();
        _session.Close();
        _process.Crash();
    }

    /// <summary>Ends the process at once. Its leases stay until they expire.</summary>
    public void Crash()
    {
        Book = null;
        _process.Crash();
    }

    /// <inheritdoc cref="SimulatedProcess.Freeze"/>
    public void Freeze() => _process.Freeze();

    public void Thaw() => _process.Thaw();
}
