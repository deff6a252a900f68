using Daybook.Core.Log;

namespace Daybook;

/// <summary>Decides when a node is probed, and keeps the result. One caller at a time.</summary>
internal sealed class NodeDiagnosis(BookEngine engine, NodeProbe probe, TimeProvider time)
{
    private readonly NodeSymptoms _symptoms = new(engine.Router, engine.Services.Candidacy, engine.Projections);
    private long? _probedAt;
    private long? _triedAt;
    private bool _isSuspect;

    /// <summary>What the last probe found.</summary>
    public NodeProblem? Problem { get; private set; }

    public bool WasProbed => _probedAt is not null;

    /// <summary>Whether a probe has ever found no problem.</summary>
    public bool IsProven { get; private set; }

    /// <summary>The first owner of a whole book proves itself by its takeover.</summary>
    private bool OwesProof => !WasProbed && engine.Services.Ownership is { IsWhole: false } or { StandingBy.IsCompleted: true };

    /// <summary>Probes the node if it joins, shows symptoms or has a problem. Call it once a round.</summary>
    /// <param name="book">The book's stores.</param>
    /// <param name="isNeeded">Whether to probe in any case.</param>
    /// <param name="hasFailures">Whether some work is failing.</param>
    /// <param name="stopping">Ends the probe.</param>
    public async Task UpdateAsync(StoredBook book, bool isNeeded, bool hasFailures, CancellationToken stopping)
    {
        if (await NeedsProbeAsync(book, isNeeded, hasFailures, stopping).ConfigureAwait(false))
        {
            Problem = await probe.RunAsync(book, stopping).ConfigureAwait(false);
            IsProven |= Problem is null;
            (_isSuspect, _triedAt, _probedAt) = (false, time.GetTimestamp(), time.GetTimestamp());
        }
        // A timeout is more than slowness if an append hangs too. And a node without partitions loses none by withdrawing.
        if (Problem is { IsSlow: true } && !(_symptoms.Stall < ServingTimes.Hang))
            Problem = Problem with { IsSlow = false };
    }

    /// <summary>A probe writes a ledger. So while only the other stores are in doubt, they are tried alone until that result
    /// changes.</summary>
    private async Task<bool> NeedsProbeAsync(StoredBook book, bool isNeeded, bool hasFailures, CancellationToken stopping)
    {
        _isSuspect |= _symptoms.InPartitions();
        var isDue = _symptoms.InReadModels() || hasFailures
            ? HasPassed(ServingTimes.Repeat, _triedAt)
            : !engine.Services.Ownership.IsWhole && HasPassed(ServingTimes.Recheck, _triedAt);
        if (isNeeded || OwesProof || Problem is { Impairment: > Impairment.ReadModels }
            || (_isSuspect && HasPassed(ServingTimes.Repeat, _probedAt)))
            return true;
        if (Problem is null && !isDue)
            return false;
        var found = await probe.TryDependenciesAsync(book, stopping).ConfigureAwait(false);
        _triedAt = time.GetTimestamp();
        if (found?.Impairment != Problem?.Impairment)
            return true;
        Problem = found;
        return false;
    }

    private bool HasPassed(TimeSpan pause, long? since) => since is not { } start || time.GetElapsedTime(start) >= pause;
}
