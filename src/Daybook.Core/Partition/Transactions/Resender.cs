namespace Daybook.Core.Partition;

/// <summary>
/// Chooses which of the branches that wait for another partition ask it again (docs/design/routing.md#overload). A slow partition looks
/// like one that has lost the messages, and asking about every branch would leave it no time to respond. So the newest branch asks as a
/// probe. A slow partition responds in order, so the older branches that still wait when the probe has its response are the ones to resend.
/// </summary>
/// <param name="resend">Asks again about a branch.</param>
internal sealed class Resender<TBranch>(Action<TBranch> resend)
    where TBranch : Branch
{
    private readonly Dictionary<PartitionId, Probe> _probes = [];

    /// <summary>Whether a probe has got its response, so that <see cref="ResendOvertaken"/> is due.</summary>
    public bool HasOvertaken { get; private set; }

    /// <summary>Sends the probes of a periodic check. The oldest branch asks too, because the probe may be waiting for its locks.</summary>
    /// <param name="due">The branches whose responses are late.</param>
    public void Check(IEnumerable<TBranch> due)
    {
        _probes.Clear();
        foreach (var waiting in due.GroupBy(branch => branch.Awaited))
        {
            TBranch[] byAge = [.. waiting.OrderByDescending(branch => branch.Resends.Checks).ThenBy(branch => branch.Id.Number)];
            var (oldest, newest) = (byAge[0], byAge[^1]);
            _probes[waiting.Key] = new Probe(newest.Id, newest.Resends.Checks, HasResponse: false);
            foreach (var branch in byAge)
            {
                if (branch == newest || branch.Resends.IsLong || (branch == oldest && branch.Resends.TryRepeat()))
                    resend(branch);
            }
        }
    }

    /// <summary>Notes a response about a branch.</summary>
    public void Responded(PartitionId from, TransactionId branch)
    {
        if (_probes.Count > 0 && _probes.TryGetValue(from, out var probe) && probe.Branch == branch)
            (_probes[from], HasOvertaken) = (probe with { HasResponse = true }, true);
    }

    /// <summary>Call it at the end of the turn, when the responses that came together with the probe's have been taken.</summary>
    public void ResendOvertaken(TBranch[] all)
    {
        foreach (var branch in all)
        {
            if (_probes.TryGetValue(branch.Awaited, out var probe) && probe.HasResponse && branch.Resends.Checks >= probe.Checks
                && !branch.Resends.IsLong && branch.Resends.TryRepeat())
                resend(branch);
        }
        HasOvertaken = false;
    }

    private readonly record struct Probe(TransactionId Branch, int Checks, bool HasResponse);
}
