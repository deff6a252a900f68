using Daybook.Servers.Histories;
using Daybook.Servers.Histories.Linearizability;
using Daybook.Servers.Histories.Serializability;
using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A run of all workloads, and what must hold once everything has come to rest.</summary>
internal static class ClusterCheck
{
    /// <summary>Each command whose end nobody knows doubles the search, so some histories are too long to decide.</summary>
    private static readonly CheckBudget s_budget = new() { MaxSteps = 50_000 };

    public static Task RunAsync(SimulatedCluster cluster, int clients, int times, TimeSpan pause) =>
        RunAsync(cluster, new ClusterWorkload(cluster), clients, times, pause);

    public static async Task RunAsync(SimulatedCluster cluster, ClusterWorkload workload, int clients, int times, TimeSpan pause)
    {
        await workload.FillAsync().ConfigureAwait(false);
        var truncating = TruncateAsync(cluster, times / 4, pause * 4);
        await cluster.RunClientsAsync(clients, _ => workload.UseAsync(times, pause)).ConfigureAwait(false);
        await truncating.ConfigureAwait(false);
        await cluster.RestAsync().ConfigureAwait(false);
        await workload.LookAsync().ConfigureAwait(false);
        cluster.CrashAll();
        await workload.LookAsync().ConfigureAwait(false);
        await CheckAsync(cluster, workload).ConfigureAwait(false);
    }

    private static async Task TruncateAsync(SimulatedCluster cluster, int times, TimeSpan pause)
    {
        for (var i = 0; i < times; i++)
        {
            await Task.Delay(pause * 2 * cluster.Random.NextDouble(), cluster.Time).ConfigureAwait(false);
            await cluster.TryTruncateAsync().ConfigureAwait(false);
        }
    }

    private static async Task CheckAsync(SimulatedCluster cluster, ClusterWorkload workload)
    {
        var lists = new Dictionary<string, Listing?>();
        foreach (var list in workload.ListKeys)
            lists.Add(list, (await cluster.ReadAsync<Listing>(list).ConfigureAwait(false)).State);
        var tills = new Dictionary<string, Till?>();
        foreach (var till in workload.TillKeys)
            tills.Add(till, (await cluster.ReadAsync<Till>(till).ConfigureAwait(false)).State);
        workload.Conclude(lists.Values.SelectMany(list => list?.Looks ?? []).Concat(tills.Values.SelectMany(till => till?.Looks ?? [])));
        CheckHistories(workload);
        CheckExactlyOnce(workload, lists.Values.SelectMany(list => list?.Values ?? []).ToLookup(value => value));
        await CheckPagesAsync(cluster, tills).ConfigureAwait(false);
    }

    private static void CheckHistories(ClusterWorkload workload)
    {
        var serializable = StrictSerializabilityChecker.Check(workload.ListCalls.ToHistory());
        Expect(serializable.IsStrictlySerializable, $"{serializable}");
        var linearizable = LinearizabilityChecker.Check(workload.TillCalls.ToHistory(), new AccountModel(), s_budget);
        Expect(linearizable.Violation is null, $"{linearizable}");
        Expect(workload.Totals.TrueForAll(total => total == ClusterWorkload.Money),
            $"the tills held {string.Join(", ", workload.Totals.Distinct())} in all");
    }

    private static void CheckExactlyOnce(ClusterWorkload workload, ILookup<long, long> final)
    {
        foreach (var call in workload.ListCalls.Entries)
        {
            var counts = call.Call.Operations.Where(o => !o.IsRead).Select(o => final[o.Appended!.Value].Count()).Distinct().ToArray();
            var isRight = call.Completion switch
            {
                Completion.Ok => counts is [] or [1],
                Completion.Fail => counts is [] or [0],
                _ => counts is [] or [0] or [1],
            };
            Expect(isRight, $"the appends of {call.Call} ({call.Completion}) are there {string.Join(" or ", counts)} times");
        }
        foreach (var id in workload.ListCalls.Entries.Select(call => call.Command)
            .Concat(workload.TillCalls.Entries.Select(call => call.Command)).OfType<CommandId>())
            Expect(workload.TimesRecorded(id) <= 1, $"command {id} was decided {workload.TimesRecorded(id)} times");
    }

    /// <summary>The read model comes to show what the journal holds.</summary>
    private static async Task CheckPagesAsync(SimulatedCluster cluster, Dictionary<string, Till?> tills)
    {
        var wrong = "";
        for (var i = 0; i < 100; i++)
        {
            var pages = (await cluster.RestAsync().ConfigureAwait(false)).ReadModel<TillPage>();
            wrong = "";
            foreach (var (key, till) in tills)
            {
                var page = await pages.GetAsync($"till/{key}").ConfigureAwait(false);
                if (page != (till is null ? null : new TillPage(till.Amount, till.Looks.Length)))
                    wrong += $"till '{key}' is {till?.Amount} after {till?.Looks.Length} moves, and its page shows {page}. ";
            }
            if (wrong == "")
                return;
            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time).ConfigureAwait(false);
        }
        Expect(false, wrong);
    }

    private static void Expect(bool holds, string otherwise)
    {
        if (!holds)
            throw new SimulationException($"history: {otherwise}");
    }
}
