using Daybook.Core.Rpc;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>Carries the frames of the real route, and the calls of placement, from one silo to the others. It loses nothing and keeps the
/// order, unless the receiver is killed.</summary>
internal sealed class TimedSiloNetwork(SiloCluster cluster, TimedSilo self)
    : ClusterNetwork(self.Process, self.Process.Time, NullLoggerFactory.Instance)
{
    /// <summary>What Orleans and the sockets cost for one call, at each end.</summary>
    private static readonly TimeSpan s_callCpu = TimeSpan.FromMicroseconds(15);

    private readonly Dictionary<TimedSilo, DelayLine> _lines = [];

    public override IEnumerable<object> Candidates() => cluster.Members;

    public override bool HasLeft(object peer) => ((TimedSilo)peer).HasLeft;

    public void NoteMembers() => ProbeCandidates();

    /// <summary>Runs an action on another silo, one hop later.</summary>
    public void Call(TimedSilo to, Action action)
    {
        if (!_lines.TryGetValue(to, out var line))
            _lines[to] = line = new DelayLine(to.Process, TimedNetwork.Hop);
        self.Process.Spend(s_callCpu);
        self.Process.Afterwards(() => line.Add(() =>
        {
            to.Process.Spend(s_callCpu);
            action();
        }));
    }

    protected override Task SendAsync(object peer, byte[] frame)
    {
        var to = (TimedSilo)peer;
        if (to != self && cluster.Traffic is { } traffic)
        {
            traffic.Frames++;
            Array.ForEach(LetterFrame.Read(frame).Letters, traffic.NoteLetter);
        }
        Call(to, () => to.Network.Receive(self, frame));
        return Task.CompletedTask;
    }
}
