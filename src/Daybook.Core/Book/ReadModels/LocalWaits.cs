using Daybook.Projections;

namespace Daybook;

/// <summary>The usual case of <see cref="ProjectionWaits"/>: this process owns every partition of a command, and runs the version that
/// it reads. It then waits at the runners, without requests to owners.</summary>
internal static class LocalWaits
{
    /// <summary>The host at which all positions can be waited for; null if there is none.</summary>
    public static ProjectionHost? HostOf(ReadModels? models, string projection, IReadOnlyList<Position> positions) =>
        models?.Opening.Value is { } opened && opened.Gates.GetValueOrDefault(projection) is { } gate
        && (!gate.IsShared || gate.Sampler!.Within(StoredWait.Recent) is { IsBorrowing: false })
        && !opened.Host.Atomic.Contains(projection) && OwnsAll(opened.Host, positions)
            ? opened.Host
            : null;

    /// <returns>False if a wait failed or a partition has moved. Asking the owners then gives the right answer or error.</returns>
    public static async Task<bool> TryAsync(
        ProjectionHost host, string projection, IReadOnlyList<Position> positions, long? sinceRound, BookClosing closing,
        CancellationToken cancellationToken)
    {
        using var either = closing.Link(cancellationToken);
        var waits = new Task[positions.Count];
        for (var i = 0; i < waits.Length; i++)
            waits[i] = host.ShownHereAsync(projection, positions[i], sinceRound, either.Token);
        var areShown = true;
        foreach (var wait in waits)
        {
            await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            areShown &= wait.IsCompletedSuccessfully;
        }
        cancellationToken.ThrowIfCancellationRequested();
        return areShown && OwnsAll(host, positions);
    }

    /// <summary>The one wait for a build that runs here by command.</summary>
    /// <returns>False if the caller must wait for each partition of the command.</returns>
    public static async ValueTask<bool> TryWholeAsync(
        ReadModels? models, string projection, Position position, long? sinceRound, CancellationToken cancellationToken)
    {
        if (HostOf(models, projection, [])?.Orders.WithWholeCommands(projection) is not { } lead)
            return false;
        var wait = sinceRound is { } round && lead.HasConfirmed(position, round) ? Task.CompletedTask
            : lead.WaitAsync(position, untilReleased: false, cancellationToken);
        await wait.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        return wait.IsCompletedSuccessfully && lead.HasWholeCommands;
    }

    private static bool OwnsAll(ProjectionHost host, IReadOnlyList<Position> positions)
    {
        for (var i = 0; i < positions.Count; i++)
        {
            if (!host.Owns(positions[i].Partition))
                return false;
        }
        return true;
    }
}
