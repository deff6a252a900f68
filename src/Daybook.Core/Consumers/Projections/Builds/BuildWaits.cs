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
            ? only.Job.WaitForAsync(position, cancellationToken)
            : ShownByAllAsync(builds, position, cancellationToken);

    private static Task ShownByAllAsync(AttachedBuild[] builds, Position position, CancellationToken cancellationToken)
    {
        var waits = builds.Where(b => b.IsCurrent || (b.IsWhole && b.Runner.HasCaughtUp))
            .Select(b => b.IsCurrent ? b.Job.WaitForAsync(position, cancellationToken)
                : UnlessHaltedAsync(b.Job, position, cancellationToken)).ToArray();
        return waits.Length switch
        {
            0 => builds[0].Job.WaitForAsync(position, cancellationToken),
            1 => waits[0],
            _ => Task.WhenAll(waits),
        };
    }

    /// <summary>Waits until one build has applied the record at a position and made it durable. The sink may lose the record just
    /// before the flush, so it is confirmed again afterwards.</summary>
    internal static async Task SettledAsync(AttachedBuild[] builds, ProjectionBuild build, Position position,
        CancellationToken cancellationToken)
    {
        var runner = builds.FirstOrDefault(b => b.IsOf(build))?.Runner;
        int? rollbacks;
        do
        {
            await AppliedAsync().ConfigureAwait(false);
            rollbacks = runner?.Rollbacks;
            await build.Writer.FlushAsync(cancellationToken).ConfigureAwait(false);
            await AppliedAsync().ConfigureAwait(false);
        }
        while (rollbacks != runner?.Rollbacks);

        Task AppliedAsync() => runner?.WaitAsync(position, untilReleased: true, cancellationToken) ?? Task.CompletedTask;
    }

    private static async Task UnlessHaltedAsync(RunnerJob runner, Position position, CancellationToken cancellationToken)
    {
        try
        {
            await runner.WaitForAsync(position, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException)
        {
            // It is parked or was ended, and nobody is switched to it then.
        }
    }
}
