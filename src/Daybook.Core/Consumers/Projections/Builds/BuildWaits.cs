namespace Daybook.Projections;

/// <summary>Waiting where there are several builds of a projection.</summary>
internal static class BuildWaits
{
    /// <summary>
    /// Waits until readers see the record at a position, whichever build they see by then. Readers can be switched only to a build that has
    /// reached the end of the journal on every partition, and hear of it before this host does; so those that have are waited for too,
    /// and one that reaches it later has then applied what was there when the waiting began.
    /// </summary>
    internal static Task ShownAsync(AttachedBuild[] builds, Position position, CancellationToken cancellationToken) =>
        builds is [{ IsCurrent: true } only]
            ? only.WaitForAsync(position, cancellationToken)
            : ShownByAllAsync(builds, position, cancellationToken);

    /// <summary>The same, but a batch that was written after <paramref name="sinceRound"/> has checked the sink during the caller's call,
    /// which saves a query.</summary>
    internal static Task ShownAsync(AttachedBuild[] builds, Position position, long? sinceRound, CancellationToken cancellationToken) =>
        sinceRound is { } round && builds is [var only] && only.Handle.RunnerOf(only.Job)?.HasConfirmed(position, round) == true
            ? Task.CompletedTask
            : ShownAsync(builds, position, cancellationToken);

    /// <summary>Waits until readers see at least one of several commands. Beside another build, it waits for all of them.</summary>
    /// <returns>For each command, whether they see it.</returns>
    internal static async Task<bool[]> AnyShownAsync(AttachedBuild[] builds, IReadOnlyList<Position> outcomes, CancellationToken token)
    {
        if (builds is [{ IsCurrent: true, Runner.Merged: { } only }])
            return await only.WaitForAnyAsync(outcomes, token).ConfigureAwait(false);
        await Task.WhenAll(outcomes.Select(outcome => ShownAsync(builds, outcome, token))).ConfigureAwait(false);
        return [.. outcomes.Select(static _ => true)];
    }

    private static Task ShownByAllAsync(AttachedBuild[] builds, Position position, CancellationToken cancellationToken)
    {
        var waits = builds.Where(b => b.IsCurrent || (b.IsWhole && b.HasCaughtUp))
            .Select(b => b.IsCurrent ? b.WaitForAsync(position, cancellationToken)
                : UnlessHaltedAsync(b, position, cancellationToken)).ToArray();
        return waits.Length switch
        {
            0 => builds[0].WaitForAsync(position, cancellationToken),
            1 => waits[0],
            _ => Task.WhenAll(waits),
        };
    }

    /// <summary>Waits until one build has applied the record at a position and made it durable. The sink may lose the record just
    /// before the flush, so it is confirmed again afterwards.</summary>
    internal static async Task SettledAsync(AttachedBuild[] builds, ProjectionBuild build, Position position,
        CancellationToken cancellationToken)
    {
        var job = builds.FirstOrDefault(b => b.IsOf(build))?.Job;
        (CheckpointGuard?, int) rollbacks;
        do
        {
            await AppliedAsync().ConfigureAwait(false);
            rollbacks = Rollbacks();
            await build.Writer.FlushAsync(cancellationToken).ConfigureAwait(false);
            await AppliedAsync().ConfigureAwait(false);
        }
        while (rollbacks != Rollbacks());

        (CheckpointGuard?, int) Rollbacks() => job?.Handle.RunnerOf(job)?.Guard is { } guard ? (guard, guard.Rollbacks) : default;

        Task AppliedAsync() => job?.Handle.WaitAsync(job, position, untilReleased: true, cancellationToken) ?? Task.CompletedTask;
    }

    private static async Task UnlessHaltedAsync(AttachedBuild build, Position position, CancellationToken cancellationToken)
    {
        try
        {
            await build.WaitForAsync(position, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            // It is parked or was ended, and nobody is switched to it then.
        }
    }
}
