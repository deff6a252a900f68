using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Daybook.Certificates;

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
}
