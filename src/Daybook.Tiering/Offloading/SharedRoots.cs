using Daybook.Diagnostics;
using Daybook.Tiering.Copies;
using Microsoft.Extensions.Logging;

namespace Daybook.Tiering.Offloading;

/// <summary>Finds out whether a book reads ledgers that belong to the book it was copied from, and keeps its holds on them.</summary>
internal sealed partial class SharedRoots(LedgerCopies copies, RootOwnership ownership, LedgerHolds holds, TieringOptions options)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromHours(1);
    private static readonly TimeSpan s_retry = TimeSpan.FromMinutes(1);

    private readonly ConditionLog _failures = new(options.Time, s_interval);
    private long? _triedAt;
    private bool _hasWarned;

    /// <summary>Why the last attempt failed; null if it did not.</summary>
    public string? Obstacle { get; private set; }

    public bool IsDue => _triedAt is not { } tried || options.Time.GetElapsedTime(tried) >= (_failures.IsActive ? s_retry : s_interval);

    /// <summary>Logs a failure instead of throwing: a copy may lack the right to write holds, and must still offload.</summary>
    public async ValueTask TendAsync(CancellationToken cancellationToken)
    {
        _triedAt = options.Time.GetTimestamp();
        try
        {
            foreach (var (root, right) in await ownership.SurveyAsync(cancellationToken).ConfigureAwait(false))
            {
                if (right != RootRight.Owned)
                    await HoldAsync(root, right, cancellationToken).ConfigureAwait(false);
            }
            _failures.End(out _);
            Obstacle = null;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested) // an under-store may throw anything
        {
            Obstacle = $"The book cannot record in the under-store which offloaded ledgers it needs: {failure.Message}";
            if (_failures.Observe(out _))
                LogFailure(options.Logger, failure.Message);
        }
    }

    private async ValueTask HoldAsync(string root, RootRight right, CancellationToken cancellationToken)
    {
        var there = await copies.ReadAllAsync(cancellationToken).Where(each => each.Copy.Root == root).ToListAsync(cancellationToken)
            .ConfigureAwait(false);
        if (right == RootRight.Foreign && there.Count > 0 && !_hasWarned)
        {
            _hasWarned = true;
            LogForeign(options.Logger, there.Count, root, options.UnderStore.Place);
        }
        await ownership.ExpectAsync(root, cancellationToken).ConfigureAwait(false);
        await holds.RenewAsync(root, await ownership.IdentifyAsync(cancellationToken).ConfigureAwait(false),
            [.. there.Where(each => each.Copy.State == CopyState.Complete).Select(each => each.Ledger)], cancellationToken)
            .ConfigureAwait(false);
    }

    [LoggerMessage(5003, LogLevel.Warning,
        "This book was copied, moved or rolled back, so it will not delete the {Count} offloaded ledgers under '{Root}' in {Place}. If " +
        "it is a copy, stop it and run 'daybook copy separate'. If it replaces the original, run 'daybook copy adopt'")]
    private static partial void LogForeign(ILogger logger, int count, string root, string place);

    [LoggerMessage(5005, LogLevel.Warning, "The book cannot record in the under-store which offloaded ledgers it needs: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);
}
