using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>The manifest of a journal that others write. Safe for many threads.</summary>
internal sealed class FollowedManifest(ICoordinator coordinator, string key)
{
    private readonly Lock _lock = new();
    private JournalManifest _now = new();
    private long _version = -1;

    /// <summary>The coordinator's key of it.</summary>
    public string Key => key;

    /// <summary>Its older links.</summary>
    public ChainPages Pages { get; } = new(coordinator, key);

    /// <summary>As it was read last; without ledgers before the first owner has listed one.</summary>
    public JournalManifest Now => Volatile.Read(ref _now);

    /// <summary>Reads it again.</summary>
    /// <returns>True when it names ledgers and has changed.</returns>
    public async ValueTask<bool> RefreshAsync(CancellationToken cancellationToken)
    {
        if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is not { } record)
            return false;
        var manifest = JournalManifest.Parse(key, record.Value.Span);
        lock (_lock)
        {
            if (manifest.Recent.Count == 0 || manifest.Epoch < _now.Epoch || (manifest.Epoch == _now.Epoch && record.Version <= _version))
                return false;
            _version = record.Version;
            Volatile.Write(ref _now, manifest);
            return true;
        }
    }
}
