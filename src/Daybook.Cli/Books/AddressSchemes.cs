using Daybook.BookKeeper;
using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Connecting;

namespace Daybook.Cli.Books;

/// <summary>The ways to write the address of a book. Text that matches none of them and has no scheme is a folder.</summary>
internal static class AddressSchemes
{
    /// <summary>Describes the addresses of stores, for an option.</summary>
    public const string Stores = $"a folder, {PostgresAddress.Form} or {ClusterForm}";

    private const string ClusterForm = "zookeeper://HOST:PORT/ROOT";
    private const string ZooKeeper = "zookeeper://";
    private const string DefaultRoot = "/daybook";
    private const string DefaultPage = "/dashboard";

    private static readonly (Func<string, bool> Matches, Func<string, BookAddress> Parse)[] s_schemes =
    [
        (PostgresAddress.Matches, text => new BookAddress.InPostgres(PostgresAddress.Parse(text))),
        (text => text.StartsWith(ZooKeeper, StringComparison.Ordinal), ParseCluster),
        (text => HasScheme(text, "http") || HasScheme(text, "https"), ParseNode),
    ];

    public static bool IsFolder(string text) => !text.Contains("://", StringComparison.Ordinal) && !PostgresAddress.Matches(text);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not a valid address.</exception>
    public static BookAddress Parse(string text) => IsFolder(text)
        ? new BookAddress.InFolder(Path.GetFullPath(text))
        : Array.Find(s_schemes, scheme => scheme.Matches(text)).Parse?.Invoke(text) ?? throw Unknown(text);

    /// <summary>Reads the address of a book whose ledgers are needed.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not valid, or names a node.</exception>
    public static BookAddress.Stored ParseStored(string text) => Parse(text) as BookAddress.Stored
        ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"This command needs direct access to the store, but '{text}' is a node. Specify {Stores}.");

    private static bool HasScheme(string text, string scheme) => text.StartsWith($"{scheme}://", StringComparison.OrdinalIgnoreCase);

    private static BookAddress.OnCluster ParseCluster(string text)
    {
        var rest = text[ZooKeeper.Length..];
        if (ConnectString.HasServerAfterPath(rest))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{text}' has a server after its root. List all servers first: zookeeper://HOST:PORT,HOST:PORT/ROOT.");
        var (servers, root) = rest.Split('/', 2) is [var named, var path] ? (named, $"/{path}") : (rest, "/");
        return servers.Length > 0
            ? new(new BookKeeperOptions(new ZooKeeperOptions(servers)), root == "/" ? DefaultRoot : root)
            : throw Unknown(text);
    }

    private static BookAddress.AtNode ParseNode(string text) => Uri.TryCreate(text, UriKind.Absolute, out var address)
        ? new(new Uri(address, $"{(address.AbsolutePath == "/" ? DefaultPage : address.AbsolutePath.TrimEnd('/'))}/"))
        : throw Unknown(text);

    private static DaybookException Unknown(string text) =>
        new(ErrorCode.InvalidArgument, $"'{text}' is not a valid book location. Specify {Stores}, or a node as http://HOST:PORT.");
}
