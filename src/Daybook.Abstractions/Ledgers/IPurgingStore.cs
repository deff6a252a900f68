namespace Daybook.Ledgers;

/// <summary>A store that keeps the bytes of deleted or overwritten data for a while, and can get rid of them on request.</summary>
internal interface IPurgingStore
{
    /// <summary>Completes when no file, row or object of the store has what was deleted or overwritten before the call.</summary>
    /// <param name="cancellationToken">Stops it. A later call does the rest.</param>
    /// <exception cref="DaybookException">Some bytes may be left; call it again.</exception>
    ValueTask PurgeAsync(CancellationToken cancellationToken);
}
