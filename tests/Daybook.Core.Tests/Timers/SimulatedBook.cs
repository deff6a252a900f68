using Daybook.Memory;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Testing.Simulation;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Timers;

/// <summary>A book in simulated time that each release of a program opens in turn.</summary>
internal sealed class SimulatedBook
{
    private readonly SimulatedScheduler _scheduler = new(seed: 1);
    private readonly MemoryLedgerStore _ledgers;
    private readonly MemoryCoordinator _coordinator;

    private SimulatedBook() =>
        (_ledgers, _coordinator) = (new MemoryLedgerStore { Scheduler = _scheduler }, new MemoryCoordinator { Scheduler = _scheduler });

    public Book Book { get; private set; } = null!;

    public TimeProvider Time => _scheduler.Time;

    public LogLines Log { get; } = new();

    /// <summary>What runs before each command, in a release that adds it.</summary>
    public Gate Gate { get; } = new();

    /// <summary>What the readers of the book have noted.</summary>
    public List<string> Notes { get; } = [];

    public static void Run(Func<SimulatedBook, Task> test)
    {
        var simulated = new SimulatedBook();
        simulated._scheduler.Run(async () =>
        {
            await test(simulated);
            await simulated.Book.DisposeAsync();
        });
    }

    /// <summary>Closes the book, if it is open, and opens it with a release.</summary>
    public async Task OpenAsync(Func<DaybookBuilder, DaybookBuilder> release, int partitions = 1)
    {
        if (Book is not null)
            await Book.DisposeAsync();
        var builder = new DaybookBuilder().UseScheduler(_scheduler).UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
            .Configure(o => o.Partitions = partitions);
        Book = await release(builder).OpenAsync(new ServiceCollection().AddSingleton(Gate).AddSingleton(Notes).BuildServiceProvider(),
            Time, Log);
    }

    public async Task SendAsync(object command, CommandOptions? options = null) =>
        Assert.IsType<Outcome.Accepted>(await Book.SendAsync(command, new CommandId(_scheduler.NewId()), options));

    /// <summary>Appends an event of a type that is not registered.</summary>
    public async Task AppendAsync(string stream, string type) => Assert.IsType<Outcome.Accepted>(await Book.Streams.AppendAsync(
        new StreamId(stream), ExpectedVersion.Any, new[] { new EventData(type, "{}"u8.ToArray()) }, new CommandId(_scheduler.NewId())));

    public Task WaitAsync(double seconds) => _scheduler.DelayAsync(TimeSpan.FromSeconds(seconds), Time);

    public ProjectionStatus StatusOf(string name) => Book.Projections.Status.Single(status => status.Projection.Name == name);

    public int Logged(string start, string text) =>
        Log.Lines.Count(line => line.StartsWith(start, StringComparison.Ordinal) && line.Contains(text, StringComparison.Ordinal));
}

/// <summary>A behavior that does what the test says.</summary>
[Authorizes(false)]
internal sealed class Gate : ICommandBehavior
{
    /// <summary>Returns the reason for a rejection, or null to let the command pass.</summary>
    public Func<object, CancellationToken, Task<string?>> Before { get; set; } = (_, _) => Task.FromResult<string?>(null);

    public async ValueTask<Outcome> HandleAsync(object command, CommandId id, CommandOptions options, NextBehavior next,
        CancellationToken cancellationToken) =>
        await Before(command, cancellationToken) is { } reason ? new Outcome.Rejected(id, reason, null) : await next(options);
}
