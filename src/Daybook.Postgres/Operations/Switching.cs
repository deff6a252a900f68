using Daybook.Postgres.Builds;

namespace Daybook.Postgres.Operations;

/// <summary>Shows another build.</summary>
internal static class Switching
{
    private const int Attempts = 25;
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    internal static Task SwitchAsync(OperationContext context, string name, int? version, int? number, bool behind,
        CancellationToken cancellationToken) =>
        ShowAsync(context, name, behind, builds => OperationContext.Pick(
            builds, version, number, all => all.FindLast(b => b.State == BuildState.Filling),
            $"No build of projection '{name}' is waiting to be shown; name one with --build, or start one: projections rebuild {name}"),
            cancellationToken);

    internal static Task BackAsync(OperationContext context, string name, bool behind, CancellationToken cancellationToken) =>
        ShowAsync(context, name, behind, builds => builds.Where(b => b.Shown > 0).OrderByDescending(b => b.Shown).ElementAtOrDefault(1)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"Cannot switch back: no other build of projection '{name}' was shown before, or it was dropped."), cancellationToken);

    private static async Task ShowAsync(
        OperationContext context, string name, bool behind, Func<List<BuildRow>, BuildRow> pick, CancellationToken cancellationToken)
    {
        await using var connection = await context.OpenAsync(cancellationToken).ConfigureAwait(false);
        var builds = await context.BuildsAsync(connection, name, cancellationToken).ConfigureAwait(false);
        var (shown, chosen) = (OperationContext.ShownOf(builds), pick(builds));
        if (chosen == shown)
            throw new DaybookException(ErrorCode.InvalidArgument, $"Projection {chosen.Key} is already shown.");
        if (chosen.State == BuildState.Shadow)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Projection {chosen.Key} is a shadow, built only for a comparison, and cannot be shown.");
        string? why = null;
        for (var attempt = 0; attempt < Attempts; attempt++)
        {
            why = await new BuildSwitch(context.Database, context.Time).TryAsync(connection, chosen.Key, alone: false, behind,
                cancellationToken).ConfigureAwait(false);
            if (why is null)
            {
                await context.Output.WriteLineAsync($"Projection {chosen.Key} is shown instead of {shown.Key}.").ConfigureAwait(false);
                return;
            }
            await context.PauseAsync(s_pause, cancellationToken).ConfigureAwait(false);
        }
        throw new DaybookException(ErrorCode.Unavailable,
            $"Nothing was switched: {why}. Wait for it to catch up, or use --behind if readers may see older data.");
    }
}
