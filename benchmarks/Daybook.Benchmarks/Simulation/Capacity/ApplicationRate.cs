namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>What a closed loop of callers gets from the <see cref="Club"/> on silos whose work takes CPU time.</summary>
/// <param name="PerSecond">Accepted commands a second of simulated time.</param>
/// <param name="Failed">How many commands were shed or in doubt.</param>
/// <param name="EarlyLag">The lag of the slowest read model in the first half of the measurement.</param>
/// <param name="LateLag">The same in the second half. The cluster can keep the rate only if this is not much longer.</param>
/// <param name="BusyCores">How many cores each silo kept busy.</param>
internal sealed record ApplicationRate(double PerSecond, int Failed, TimeSpan EarlyLag, TimeSpan LateLag, IReadOnlyList<double> BusyCores)
{
    private const int ClientsPerSilo = 256;
    private const int CommandsPerClient = 10;

    public static int ClientsOf(BenchmarkArguments arguments) => arguments.InFlight ?? (ClientsPerSilo * arguments.Nodes);

    /// <summary>Runs three phases with the same number of commands. The first fills the queues, and is not measured.</summary>
    /// <param name="arguments">The cluster and its clients.</param>
    /// <param name="lap">Returns the CPU time since its last call.</param>
    public static ApplicationRate Measure(BenchmarkArguments arguments, Func<TimeSpan> lap) =>
        SiloCluster.Run(arguments, async (cluster, callers) =>
        {
            var meter = new WorkMeter(cluster.Time, lap);
            foreach (var silo in cluster.Members)
                silo.Process.Meter = meter;
            var load = new ClosedLoad(cluster, callers, ClientsOf(arguments));
            await load.PhaseAsync();

            var start = cluster.Time.GetTimestamp();
            var cpuBefore = cluster.Members.Select(silo => silo.Process.CpuTime).ToArray();
            var early = await load.PhaseAsync();
            var late = await load.PhaseAsync();
            var duration = cluster.Time.GetElapsedTime(start);
            double[] busyCores = [.. cluster.Members.Zip(cpuBefore, (silo, before) => (silo.Process.CpuTime - before) / duration)];
            await load.StopAsync();
            return new ApplicationRate(
                (early.Accepted + late.Accepted) / duration.TotalSeconds, early.Failed + late.Failed, early.Lag, late.Lag, busyCores);
        });

    private sealed record Phase(int Accepted, int Failed, TimeSpan Lag);

    /// <summary>Clients that each keep one command in flight, spread evenly over the silos.</summary>
    private sealed class ClosedLoad
    {
        private readonly SiloCluster _cluster;
        private readonly ClubCallers _callers;
        private readonly Task[] _clients;
        private int _accepted;
        private int _failed;
        private bool _isStopping;

        public ClosedLoad(SiloCluster cluster, ClubCallers callers, int clients)
        {
            _cluster = cluster;
            _callers = callers;
            _clients = [.. Enumerable.Range(0, clients).Select(RunAsync)];
            Array.ForEach(_clients, cluster.Watch);
        }

        public async Task<Phase> PhaseAsync()
        {
            _accepted = 0;
            _failed = 0;
            while (_accepted + _failed < CommandsPerClient * _clients.Length)
                await _cluster.DelayAsync(TimeSpan.FromMilliseconds(1));
            return new Phase(_accepted, _failed, _cluster.Lags.TakeWorst());
        }

        public async Task StopAsync()
        {
            _isStopping = true;
            while (!Array.TrueForAll(_clients, client => client.IsCompleted))
                await _cluster.DelayAsync(TimeSpan.FromMilliseconds(1));
        }

        /// <summary>Each client begins at another count, so that they do not all query at once.</summary>
        private async Task RunAsync(int client)
        {
            var silo = _cluster.Members[client % _cluster.Members.Count];
            for (var count = client / _cluster.Members.Count; !_isStopping; count++)
            {
                if (await TrySendAsync(silo, count))
                    _accepted++;
                else
                    _failed++;
            }
        }

        private async Task<bool> TrySendAsync(TimedSilo silo, int count)
        {
            try
            {
                var kind = _callers.NextKind();
                var sending = _cluster.Arguments.QueryEvery is not { } every ? _callers.SendAsync(silo, kind)
                    : count % every == 0 ? _callers.SendAndQueryAsync(silo, kind)
                    : _callers.SendAsync(silo, kind, ClubCallers.Unwaited);
                return await sending is Outcome.Accepted;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                return false;
            }
        }
    }
}
