using Daybook.BookKeeper;
using Daybook.Embedded;
using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Connecting;

namespace Daybook.Cli.Books;

/// <summary>Where a book is. The words of a command name it in one of the <see cref="Forms"/>.</summary>
internal abstract record BookAddress
{
    /// <summary>Describes the places of stores, for an option.</summary>
    public const string Forms = "a folder, as UseEmbedded takes it, or zookeeper://HOST:PORT,…/ROOT for one on bookies";

    private const string ZooKeeper = "zookeeper://";
    private const string DefaultRoot = "/daybook";
    private const string DefaultPage = "/dashboard";

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it names no place.</exception>
    public static BookAddress Parse(string place)
    {
        if (!place.Contains("://", StringComparison.Ordinal))
            return new InFolder(Path.GetFullPath(place));
        if (place.StartsWith(ZooKeeper, StringComparison.Ordinal))
        {
            if (ConnectString.HasServerAfterPath(place[ZooKeeper.Length..]))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"'{place}' has a server after its root. List all servers first: zookeeper://HOST:PORT,HOST:PORT/ROOT.");
            var (servers, root) = place[ZooKeeper.Length..].Split('/', 2) is [var named, var path] ? (named, $"/{path}")
                : (place[ZooKeeper.Length..], "/");
            if (servers.Length > 0)
                return new OnCluster(new BookKeeperOptions(new ZooKeeperOptions(servers)), root == "/" ? DefaultRoot : root);
        }
        else if (Uri.TryCreate(place, UriKind.Absolute, out var address) && address.Scheme is "http" or "https")
        {
            return new AtNode(new Uri(address, $"{(address.AbsolutePath == "/" ? DefaultPage : address.AbsolutePath.TrimEnd('/'))}/"));
        }
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{place}' is no place of a book. Name a folder, zookeeper://HOST:PORT/ROOT or http://HOST:PORT.");
    }

    /// <summary>Reads the place of a book whose ledgers are needed.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it names no place, or a node.</exception>
    public static Stored ParseStored(string place) => Parse(place) as Stored
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"This needs the ledgers of the book, and the node at '{place}' only shows it. Name a book on bookies as " +
            "zookeeper://HOST:PORT/ROOT. For a book in a folder, end its process and name the folder.");

    /// <summary>A book whose ledgers and records can be reached.</summary>
    public abstract record Stored : BookAddress
    {
        /// <summary>Chooses the stores there.</summary>
        public abstract DaybookBuilder Choose();
    }

    /// <summary>A book in a folder.</summary>
    /// <param name="Folder">The whole path.</param>
    public sealed record InFolder(string Folder) : Stored
    {
        public override DaybookBuilder Choose() => new DaybookBuilder().UseEmbedded(Folder);
    }

    /// <summary>A book on bookies.</summary>
    /// <param name="Client">How to reach ZooKeeper and the bookies.</param>
    /// <param name="Root">Its node in ZooKeeper.</param>
    public sealed record OnCluster(BookKeeperOptions Client, string Root) : Stored
    {
        public override DaybookBuilder Choose() => new DaybookBuilder().UseBookKeeper(Client, Root);
    }

    /// <summary>A book that a running process shows.</summary>
    /// <param name="Page">The address of its dashboard, with a slash at its end.</param>
    public sealed record AtNode(Uri Page) : BookAddress;
}
