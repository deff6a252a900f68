using System.CommandLine;
using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Daybook.BookKeeper;
using Daybook.Files;
using Daybook.ZooKeeper;

namespace Daybook.Bookie.CommandLine;

/// <summary>The options by which the program and its peers know each other; the bookie and <c>replicate</c> both have them.</summary>
internal sealed class SecurityOptions
{
    private readonly Option<SslStreamCertificateContext?> _certificate = Validated.File(
        "--certificate", "Encrypt all connections: a PEM file with this program's certificate and key.",
        file => SecurityFiles.Certificate(TextFile.ReadPem(file)));

    private readonly Option<X509ChainPolicy?> _authority = Validated.File(
        "--authority", "A PEM file with the authority that has signed the certificates of its peers.",
        file => SecurityFiles.Authority(TextFile.ReadPem(file)));

    private readonly Option<ZooKeeperCredentials?> _login = Validated.File(
        "--zk-login", "A file with the ZooKeeper login, as user:password. Only that user can access the created nodes.", Login);

    public void AddTo(Command command)
    {
        command.Add(_certificate);
        command.Add(_authority);
        command.Add(_login);
        command.Validators.Add(words =>
        {
            if (words.GetResult(_certificate) is null != words.GetResult(_authority) is null)
                words.AddError("--certificate and --authority must be used together.");
        });
    }

    /// <summary>Refuses an address that other machines can reach, unless peers must authenticate or the network is trusted.</summary>
    public void RequireBeyondLoopback(Command command, Option<IPAddress> host, Option<bool> trusted) => command.Validators.Add(words =>
    {
        if (words.GetResult(host) is { Tokens: [var given] } && IPAddress.TryParse(given.Value, out var address)
            && !IPAddress.IsLoopback(address) && words.GetResult(_certificate) is null && !words.GetValue(trusted))
            words.AddError($"Whoever reaches {address} could read and overwrite the bookie's data. Add --certificate FILE --authority " +
                $"FILE, or {trusted.Name} if only the cluster can reach that address.");
    });

    public BookieSecurity Read(ParseResult words) => new(words.GetValue(_certificate), words.GetValue(_authority), words.GetValue(_login));

    private static ZooKeeperCredentials Login(string file)
    {
        var (user, password) = SecurityFiles.Login(TextFile.Read(file));
        return ZooKeeperCredentials.Sasl(user, password);
    }
}
