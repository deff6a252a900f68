using System.CommandLine;
using System.Net.Security;
using System.Security.Cryptography;
using Daybook.BookKeeper;
using Daybook.Files;
using Daybook.ZooKeeper;

namespace Daybook.Cli.Books;

/// <summary>The options for reaching a cluster, which every command has that takes <c>zookeeper://</c>. Secrets are in files, because
/// other users of the machine can see a command line.</summary>
internal sealed class ClusterOptions
{
    private const string All = "all", ZooKeeper = "zookeeper", Bookies = "bookies", Sasl = "sasl", Digest = "digest";

    private readonly Option<string?> _certificate = FileOption("--certificate", "A PEM file with the TLS client certificate and its key.");
    private readonly Option<string?> _authority = FileOption("--authority", "A PEM file with the authority of the servers' certificates.");
    private readonly Option<string?> _login = FileOption("--zk-login", "A file with user:password for ZooKeeper.");

    private readonly Option<string?> _tls = new Option<string?>("--tls")
    {
        Description = "Which connections to a cluster use TLS. The default is all with --certificate or --authority, and none without.",
    }.AcceptOnlyFromAmong(All, ZooKeeper, Bookies);

    private readonly Option<string?> _scheme =
        new Option<string?>("--zk-scheme") { Description = "How --zk-login logs in; sasl by default." }.AcceptOnlyFromAmong(Sasl, Digest);

    private readonly Option<string?> _root =
        new("--ledgers-root") { HelpName = "PATH", Description = "BookKeeper's root in ZooKeeper; /ledgers by default." };

    public void AddTo(Command command)
    {
        foreach (var option in (Option[])[_certificate, _authority, _tls, _login, _scheme, _root])
            command.Options.Add(option);
    }

    /// <summary>Reads a place; one on a cluster is reached as these options say.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is no place, or a file cannot be used.</exception>
    public BookAddress.Stored Find(ParseResult words, string place) => AddressSchemes.ParseStored(place) switch
    {
        BookAddress.OnCluster cluster => cluster with { Client = Secured(words, cluster.Client) },
        var other => other,
    };

    private BookKeeperOptions Secured(ParseResult words, BookKeeperOptions client)
    {
        var tls = new SslClientAuthenticationOptions
        {
            ClientCertificateContext = Read(words, _certificate, file => SecurityFiles.Certificate(TextFile.ReadPem(file))),
            CertificateChainPolicy = Read(words, _authority, file => SecurityFiles.Authority(TextFile.ReadPem(file))),
        };
        var encrypted = words.GetValue(_tls) ?? (tls is { ClientCertificateContext: null, CertificateChainPolicy: null } ? null : All);
        var zooKeeper = client.ZooKeeper with { Tls = encrypted is All or ZooKeeper ? tls : null };
        if (Read(words, _login, file => Login(file, words.GetValue(_scheme))) is { } login)
            zooKeeper = SecurityFiles.WithLogin(zooKeeper, login);
        else if (words.GetValue(_scheme) is not null)
            throw new DaybookException(ErrorCode.InvalidArgument, $"{_scheme.Name} needs {_login.Name}.");
        return client with
        {
            ZooKeeper = zooKeeper,
            Tls = encrypted is All or Bookies ? tls : null,
            LedgersRoot = words.GetValue(_root) ?? client.LedgersRoot,
        };
    }

    private static ZooKeeperCredentials Login(string file, string? scheme)
    {
        var (user, password) = SecurityFiles.Login(TextFile.Read(file));
        return scheme == Digest ? ZooKeeperCredentials.Digest(user, password) : ZooKeeperCredentials.Sasl(user, password);
    }

    private static Option<string?> FileOption(string name, string description) =>
        new(name) { HelpName = "FILE", Description = description };

    private static T? Read<T>(ParseResult words, Option<string?> option, Func<string, T> read)
        where T : class
    {
        try
        {
            return words.GetValue(option) is { } file ? read(file) : null;
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The value is not repeated: it may be a password that was given in place of its file.
            var problem = e is FileNotFoundException or DirectoryNotFoundException ? "it does not exist" : e.Message.TrimEnd('.');
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The file for {option.Name} cannot be used: {problem}. Expected: {option.Description}", e);
        }
    }
}
