using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>Reads and writes the manifest of one journal together with its pages. Safe for many threads.</summary>
/// <param name="coordinator">Where the records are.</param>
/// <param name="key">The key of the manifest.</param>
internal sealed class ManifestRecord(ICoordinator coordinator, string key)
{
    public ChainPages Pages { get; } = new(coordinator, key);

    public ChainLimits Limits { get; init; } = ChainLimits.Default;

    /// <summary>The manifest with all of its links; null when there is none.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: it or one of its pages is damaged or lost.</exception>
    public async ValueTask<JournalManifest?> ReadWholeAsync(CancellationToken cancellationToken)
    {
        var record = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
        while (record is not null)
        {
            try
            {
                return await new JournalChain(JournalManifest.Parse(key, record.Value.Span), Pages).WholeAsync(cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
            {
                var now = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
                record = now?.Version == record.Version ? throw new DaybookException(ErrorCode.Corrupted, e.Message, e) : now;
            }
        }
        return null;
    }

    /// <summary>Begins a change that will be written in an epoch, in the place of a version.</summary>
    public ChainEdit Edit(Epoch epoch, long? version, CancellationToken cancellationToken) =>
        new(Pages, Limits, epoch, version, cancellationToken);

    /// <summary>Writes a manifest with any number of links: first the pages that it needs, then itself by compare-and-set.</summary>
    /// <param name="manifest">The manifest.</param>
    /// <param name="version">The version it replaces; null to create it.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The manifest as it is stored, and its version.</returns>
    public async ValueTask<(JournalManifest Stored, long Version)> WriteAsync(
        JournalManifest manifest, long? version, CancellationToken cancellationToken)
    {
        var stored = await Edit(manifest.Epoch, version, cancellationToken).SpillAsync(manifest).ConfigureAwait(false);
        var written = await SettledWrite.WriteAsync(coordinator, key, stored.ToBytes(), version, cancellationToken).ConfigureAwait(false);
        return (stored, written);
    }

    /// <summary>Deletes unused pages if a change has touched any. See <see cref="ChainPages.SweepAsync"/> for who may call it.</summary>
    public ValueTask SweepAsync(JournalManifest? before, JournalManifest written, CancellationToken cancellationToken) =>
        (before?.Earlier ?? []).SequenceEqual(written.Earlier ?? []) ? default : Pages.SweepAsync(written, cancellationToken);
}
