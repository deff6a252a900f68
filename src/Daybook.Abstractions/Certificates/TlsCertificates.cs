using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Daybook.Certificates;

/// <summary>Loads certificates so that TLS can use their private keys. On Windows and macOS, a key must be in a store of the operating
/// system for that. Disposing the certificate removes it from there.</summary>
internal static class TlsCertificates
{
    /// <summary>Loads PKCS #12 without a password.</summary>
    /// <exception cref="CryptographicException">The bytes are invalid, or the operating system cannot store the key.</exception>
    public static X509Certificate2 Load(byte[] pkcs12)
    {
        try
        {
            return X509CertificateLoader.LoadPkcs12(pkcs12, null);
        }
        catch (CryptographicException) when (OperatingSystem.IsWindows())
        {
            // The user's key store needs a user profile, which IIS may not load.
            return X509CertificateLoader.LoadPkcs12(pkcs12, null, X509KeyStorageFlags.MachineKeySet);
        }
    }

    /// <summary>Loads a certificate and its key from PEM, for the lifetime of the process.</summary>
    /// <exception cref="CryptographicException">The text is invalid, or the operating system cannot store the key.</exception>
    public static X509Certificate2 FromPem(string text)
    {
        if (!OperatingSystem.IsWindows())
            return X509Certificate2.CreateFromPem(text, text);
        using var inMemory = X509Certificate2.CreateFromPem(text, text);
        var stored = Load(inMemory.Export(X509ContentType.Pkcs12));
        AppDomain.CurrentDomain.ProcessExit += (_, _) => stored.Dispose();
        return stored;
    }
}
