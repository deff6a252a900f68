using Daybook.Testing.Clusters;

namespace Daybook.Deploys.Tests.States;

/// <summary>Takes a state class through commands, rejections, reads, truncations and restarts on simulated silos with faults.</summary>
internal sealed class StateTrial(IStateApplication application, SimulatedCluster cluster)
{
    private const int Steps = 60;

    private static readonly ClusterSettings s_settings = new() { IsSpread = true, Partitions = 3 };

    /// <summary>The values that JSON lacks, as the plain fold prints them, and the words of their refusals.</summary>
    private static readonly (string Value, string Refusal)[] s_unsendable =
        [("[55357]", "half of a surrogate pair"), ("NaN", "positive and negative infinity")];

    /// <summary>The words with which a truncation refuses a state that JSON does not restore, or cannot write.</summary>
    private static readonly string[] s_unstorable = ["cannot be stored", "object cycle"];

    private readonly Dictionary<string, List<int>> _events = new() { ["a"] = [], ["b"] = [], ["c"] = [], ["d"] = [] };

    /// <returns>Why the class was refused by the compiler or at startup; null if it has equaled the plain fold at every step.</returns>
    /// <exception cref="Testing.Simulation.SimulationException">It has differed from the plain fold.</exception>
    public static string? Run(StateClass state, int seed)
    {
        var compilation = CompiledCode.Parse("things", state.Source);
        if (state.HasModel && ModelCompiler.Generate(ref compilation) is { } error)
            return error;
        var application = (IStateApplication)new CompiledCode(compilation).Load().CreateInstance("Things.Application")!;
        var book = new DaybookBuilder().Configure(options => options.SnapshotEvery = 3);
        try
        {
            application.Register(book);
            book.BuildModel();
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            return e.Message;
        }
        SimulatedCluster.Run(seed, book, cluster => new StateTrial(application, cluster).RunAsync(), s_settings);
        return null;
    }

    private async Task RunAsync()
    {
        for (var step = 0; step < Steps; step++)
        {
            string[] keys = [.. _events.Keys];
            cluster.Random.Shuffle(keys);
            await (cluster.Random.Next(20) switch
            {
                < 6 => ChangeAsync(keys[0], isRejected: false),
                < 8 => ChangeAsync(keys[0], isRejected: true),
                < 14 => ChangeBothAsync(keys[0], keys[1]),
                < 17 => ReadAsync(keys[0]),
                < 19 => TruncateAsync(),
                _ => RestartAsync(),
            });
        }
        await RestartAsync();
    }

    private async Task ChangeAsync(string key, bool isRejected)
    {
        int[] numbers = [.. Enumerable.Range(0, cluster.Random.Next(1, 4)).Select(_ => cluster.Random.Next(10))];
        Check(await cluster.SendAsync(application.Change(key, numbers, isRejected)), key);
        if (!isRejected)
            _events[key].AddRange(numbers);
    }

    private async Task ChangeBothAsync(string first, string second)
    {
        var number = cluster.Random.Next(10);
        await UnlessUnsendableAsync([first, second], async () =>
        {
            Check(await cluster.SendAsync(application.ChangeBoth(first, second, number)), first, second);
            _events[first].Add(number);
            _events[second].Add(number);
        });
    }

    private Task ReadAsync(string key) => UnlessUnsendableAsync(
        [key], async () => Assert.Equal(application.Fold(_events[key]), await application.ReadAsync(cluster, key)));

    /// <summary>A state cannot go to another process while it has a value that JSON lacks. The next command on it shows whether the
    /// refused one has written anything.</summary>
    private async Task UnlessUnsendableAsync(string[] keys, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (DaybookException e) when (Array.Exists(keys, key => IsRefusalOf(e, application.Fold(_events[key]))))
        {
            // That is a clear refusal.
        }
    }

    private static bool IsRefusalOf(DaybookException error, string state) => Array.Exists(s_unsendable, each =>
        state.Contains(each.Value, StringComparison.Ordinal) && error.Message.Contains(each.Refusal, StringComparison.Ordinal));

    private async Task RestartAsync()
    {
        cluster.CrashAll();
        foreach (var key in _events.Keys)
            await ReadAsync(key);
    }

    private async Task TruncateAsync()
    {
        try
        {
            await cluster.TryTruncateAsync();
        }
        catch (DaybookException e) when (Array.Exists(s_unstorable, words => e.Message.Contains(words, StringComparison.Ordinal)))
        {
            // A state without a snapshot keeps its events.
        }
    }

    private void Check(Outcome outcome, params string[] keys) => Assert.Equal(
        string.Concat(keys.Select(key => application.Fold(_events[key]))),
        outcome is Outcome.Rejected rejected ? rejected.Detail : ((Outcome.Accepted)outcome).Result);
}
