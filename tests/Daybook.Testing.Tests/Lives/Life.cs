using System.Collections.Immutable;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Lives;

/// <summary>One run of the simulation: an application lives through some steps, and is compared with its model after each.</summary>
internal sealed class Life
{
    private static readonly TimeSpan s_longestStep = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_quiet = TimeSpan.FromMilliseconds(2);

    /// <param name="seed">Decides the sizes of the book, its placement rule and the order of its work.</param>
    /// <param name="application">The releases.</param>
    /// <param name="trace">Receives a line for everything that happens; may be null.</param>
    public Life(int seed, Application application, Action<string>? trace)
    {
        var scheduler = new SimulatedScheduler(Spread(seed));
        var random = scheduler.NewRandom();
        application.Keys.Clear();
        Log = new LifeLog(() => Deployment!.Calendar.GetUtcNow(), trace);
        var level = Levels.AtBirth(seed);
        var groups = seed % 2 == 0 ? Grouping.All[seed / 2 % Grouping.All.Count] : Grouping.Spread;
        Deployment = new Deployment(scheduler, application, groups, random, Log);
        Expected = new ExpectedBook { Release = random.Next(1, Application.LastRelease), Level = level };
        (Application, Clients, Rush) = (application, new Clients(this), new Rush(this));
        Past = new AsOfAudit(this);
        Pauses = new PauseAudit(this);
        Deployment.Outside.Called = Pauses.Note;
    }

    public Application Application { get; }

    public Deployment Deployment { get; }

    public Clients Clients { get; }

    public Rush Rush { get; }

    public TransactionAudit Transactions => field ??= new(this);

    public AsOfAudit Past { get; }

    public Followers Followers => field ??= new(this);

    public PauseAudit Pauses { get; }

    public LifeLog Log { get; }

    public ExpectedBook Expected { get; set; }

    /// <inheritdoc cref="Situation.Forgotten"/>
    public ImmutableDictionary<Scope, int> Forgotten { get; set; } = Scope.All.ToImmutableDictionary(scope => scope, _ => 0);

    public Situation Now => new(Deployment.Calendar.Today, Expected.Release, Forgotten);

    /// <summary>The step in progress; null before the first one and after the last.</summary>
    public Step? Current { get; private set; }

    /// <summary>How many steps have begun.</summary>
    public int Begun { get; private set; }

    /// <summary>The operations that took effect, as opposed to being refused or finding nothing to do.</summary>
    public HashSet<Operation> Effective { get; } = [];

    /// <summary>Neighboring seeds would begin with similar numbers.</summary>
    public static int Spread(int seed) => (int)((uint)seed * 2654435761u);

    /// <exception cref="DifferenceException">The book differs from the model. Any other exception is a failure too.</exception>
    public void Run(IEnumerable<Step> steps, Func<Task>? afterwards = null) => Deployment.Scheduler.Run(async () =>
    {
        var (@operator, site) = (new Operator(this), Deployment.Site);
        Log.Note($"release {Expected.Release} on {site.Layout}");
        await new Levels(this).PrepareAsync();
        await CheckedAsync(() => Deployment.StartAsync(Expected.Release));
        foreach (var step in steps)
        {
            (Current, Begun) = (step, Begun + 1);
            Log.Note($"{step}");
            await CheckedAsync(async () =>
            {
                if (await (step.IsBusy ? Rush.DuringAsync(step, () => @operator.RunAsync(step)) : @operator.RunAsync(step)))
                    Effective.Add(step.Operation);
            });
        }
        (Current, Deployment.Outside.HasOutage) = (null, false);
        await CheckedAsync(() => new Pauses(this).ResumeAllAsync(_ => true));
        await (afterwards?.Invoke() ?? Task.CompletedTask);
    });

    /// <summary>Does something during a burst of work, which the clients finish afterwards.</summary>
    public async Task DuringWorkAsync(Random random, Func<Task> action)
    {
        var work = Clients.WorkAsync(random);
        await Deployment.PauseAsync(TimeSpan.FromMicroseconds(random.Next(1, 300)));
        await action();
        await work;
    }

    /// <summary>Gives the next process an empty store of read models.</summary>
    public void ReplaceSink()
    {
        Deployment.Sink = new LossySink();
        Expected.ExpectRebuild();
    }

    /// <summary>Continues the life with another book, which gets a new topic and new read models.</summary>
    public Task OpenAsNewBookAsync(Site site)
    {
        Log.Note($"  a new book with {site.Layout}");
        (Deployment.Site, Deployment.Outside.Topic) = (site, new Topic(Deployment.Outside));
        ReplaceSink();
        Expected.AcceptedGaps = [];
        Expected.NotToRepeat = [];
        return Deployment.StartAsync(Expected.Release);
    }

    private async Task CheckedAsync(Func<Task> step)
    {
        await RunAsync().WaitAsync(s_longestStep, Deployment.Scheduler.Time);
        await Deployment.PauseAsync(s_quiet);
        if (!Expected.Sent.IsEmpty)
            Expected.AddMoment(Deployment.Calendar.GetUtcNow());
        await Deployment.PauseAsync(s_quiet);

        async Task RunAsync()
        {
            await step();
            await Inspection.RunAsync(this);
        }
    }
}
