using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.BookKeeper.Metadata;

/// <summary>Single nodes of the cluster, there or not. Each write may be repeated after a lost response.</summary>
internal static class ClusterNodes
{
    /// <summary>The data of a node; null when there is none.</summary>
    public static async Task<byte[]?> TryGetAsync(ZooKeeperClient client, string path, CancellationToken cancellationToken) =>
        (await client.GetAsync(path, cancellationToken).OrNullAsync().ConfigureAwait(false))?.Data;

    /// <summary>Creates a persistent node where there is none.</summary>
    public static Task EnsureAsync(ZooKeeperClient client, string path, byte[] data, CancellationToken cancellationToken) =>
        client.CreateAsync(path, data, cancellationToken: cancellationToken).IgnoringAsync(ZooKeeperError.NodeExists);

    /// <summary>Deletes a node if it is there.</summary>
    public static Task DeleteAsync(ZooKeeperClient client, string path, CancellationToken cancellationToken) =>
        client.DeleteAsync(path, cancellationToken: cancellationToken).IgnoringAsync(ZooKeeperError.NoNode);
}
