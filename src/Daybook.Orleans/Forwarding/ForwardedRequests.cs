using Daybook.Orleans.Partitions;
using Daybook.Orleans.Replicas;
using Daybook.Scheduling;

namespace Daybook.Orleans.Forwarding;

/// <summary>Serves the requests that replicas forward to this one. One caller at a time.</summary>
internal sealed class ForwardedRequests(
    IBookHost host, GrainServices<IOwnerService> silos, IClusterMembershipService members, SendLog log, Scheduler scheduler)
{
    private readonly Dictionary<SiloAddress, Asker> _senders = [];

    public void Take(SiloAddress sender, Letter[] requests)
    {
        var asker = _senders.GetValueOrDefault(sender) ?? Add(sender);
        foreach (var request in requests)
            asker.Take(request);
    }

    /// <summary>A new replica usually replaces an old one, so this is when the dead are forgotten.</summary>
    private Asker Add(SiloAddress sender)
    {
        foreach (var dead in _senders.Keys.Where(silo => members.CurrentSnapshot.GetSiloStatus(silo) == SiloStatus.Dead).ToList())
            _senders.Remove(dead);
        return _senders[sender] = new Asker(host.Node.AnswerAsync, log.Watching<Letter>(silos.Of(sender).AnswerAsync), scheduler);
    }
}
