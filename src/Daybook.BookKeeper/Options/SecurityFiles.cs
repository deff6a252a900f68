using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Daybook.Certificates;
using Daybook.ZooKeeper;

namespace Daybook.BookKeeper;

/// <summary>Parses the text of the files that the tool and the bookie take on their command lines.</summary>
/// <remarks>Content that cannot be used throws <see cref="CryptographicException"/>, without repeating any of it.</remarks>
internal static class SecurityFiles
{
    /// <summary>A PEM file with a key, its certificate, and then any intermediate authorities, which are sent along.</summary>
    public static SslStreamCertificateContext Certificate(string text)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(text);
        return SslStreamCertificateContext.Create(TlsCertificates.FromPem(text), [.. chain.Skip(1)], offline: true);
    }

    /// <summary>A PEM file with the only authorities to trust.</summary>
    public static X509ChainPolicy Authority(string text)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPem(text);
        return trust.CustomTrustStore.Count > 0 ? trust : throw new CryptographicException("it has no certificate");
    }

    /// <summary>A file with the line <c>user:password</c>.</summary>
    public static (string User, string Password) Login(string text) =>
        text.Trim().Split(':', 2) is [{ Length: > 0 } user, var password]
            ? (user, password)
            : throw new CryptographicException("it must hold user:password");

    /// <summary>Adds a login, and gives only that user access to new nodes.</summary>
    [SuppressMessage("Security", "CA5350", Justification = "ZooKeeper's digest scheme is defined with SHA-1.")]
    public static ZooKeeperOptions WithLogin(ZooKeeperOptions options, ZooKeeperCredentials login)
    {
        if (options.Tls?.ClientCertificateContext is null)
            return options with { Credentials = [login], Acl = ZooKeeperAcl.Creator };

        // The creator's identities would include the certificate's subject.
        var user = Encoding.UTF8.GetString(login.Value.Span).Split(':')[0];
        var id = login.IsSasl ? user : $"{user}:{Convert.ToBase64String(SHA1.HashData(login.Value.Span))}";
        return options with { Credentials = [login], Acl = [new(ZooKeeperPermissions.All, login.Scheme, id)] };
    }
}
