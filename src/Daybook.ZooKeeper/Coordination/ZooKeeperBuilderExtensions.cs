using Daybook.ZooKeeper.Coordination;

namespace Daybook.ZooKeeper;

/// <summary>Extension methods that make ZooKeeper a book's coordination store.</summary>
public static class ZooKeeperBuilderExtensions
{
    /// <summary>Uses ZooKeeper to store the book's metadata and to coordinate which process owns each partition.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="connectString"><c>host1:2181,host2:2181/chroot</c>.</param>
    /// <param name="root">The path of the book's root node. Each book needs its own.</param>
    public static TBuilder UseZooKeeper<TBuilder>(this TBuilder builder, string connectString, string root = "/daybook")
        where TBuilder : IStorageBuilder => builder.UseZooKeeper(new ZooKeeperOptions(connectString), root);

    /// <summary>Uses ZooKeeper to store the book's metadata and to coordinate which process owns each partition.</summary>
    /// <param name="builder">The book.</param>
    /// <param name="options">The connection options. The session timeout determines how long a lease outlives its holder.</param>
    /// <param name="root">The path of the book's root node. Each book needs its own.</param>
    public static TBuilder UseZooKeeper<TBuilder>(this TBuilder builder, ZooKeeperOptions options, string root = "/daybook")
        where TBuilder : IStorageBuilder
    {
        ArgumentNullException.ThrowIfNull(options);
        builder.ChooseCoordinator(async token => await ZooKeeperCoordinator.OpenAsync(
            options with { Scheduler = builder.Scheduler, Logging = builder.Logging ?? options.Logging }, root,
            token).ConfigureAwait(false));
        return builder;
    }
}
