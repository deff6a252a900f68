using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook;

/// <summary>
/// Runs the builds that 0.6.0 has made for read models of states, until those that replace them have caught up. The sink shows them to
/// readers meanwhile. Silos need none of this, because their old release serves during a rolling upgrade.
/// </summary>
internal static class FormerBuilds
{
    private static readonly TimeSpan s_interval = TimeSpan.FromMilliseconds(250);

    /// <summary>Call it before any partition is attached. If the sink is down, queries wait for the new builds.</summary>
    public static async ValueTask StartAsync(
        IEnumerable<ReadModelGate> gates, IVersionedSink sink, ProjectionHost host, JobSupervisor jobs, CancellationToken token)
    {
        try
        {
            foreach (var gate in gates.Where(gate => gate.IsOfStates))
            {
                if (!(await gate.Sampler!.NowAsync(token).ConfigureAwait(false)).NeedsLoan
                    || await sink.FormerWriterAsync(gate.Projection, token).ConfigureAwait(false) is not { } former)
                    continue;
                await host.RunAsync(former.Projection, [new(former) { IsCurrent = false }], token).ConfigureAwait(false);
                jobs.Start(new("former-build") { Instance = gate.Projection.Name }, (_, stop) => WatchAsync(gate, former, stop),
                    CancellationToken.None);
            }
        }
        catch (DaybookException)
        {
            // The runners meet the same failure, and report it.
        }

        async ValueTask<NextRun> WatchAsync(ReadModelGate gate, IProjectionWriter former, CancellationToken stop)
        {
            if ((await gate.Sampler!.NowAsync(stop).ConfigureAwait(false)).NeedsLoan)
                return NextRun.After(s_interval);
            await host.RunAsync(former.Projection, [], stop).ConfigureAwait(false);
            return NextRun.Done;
        }
    }
}
