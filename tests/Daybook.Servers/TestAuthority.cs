using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Daybook.Servers;

/// <summary>A certification authority made for a test. Its certificates are for servers on localhost and for clients.</summary>
public sealed class TestAuthority : IDisposable
{
    private static readonly TimeSpan s_validity = TimeSpan.FromDays(1);
    private readonly DateTimeOffset _now = TimeProvider.System.GetUtcNow();

    /// <summary>Makes its key and certificate.</summary>
    public TestAuthority()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Daybook test authority", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, true));
        Certificate = request.CreateSelfSigned(_now - s_validity, _now + s_validity);
        Trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        Trust.CustomTrustStore.Add(Certificate);
    }

    /// <summary>What its peers must trust.</summary>
    public X509Certificate2 Certificate { get; }

    /// <summary>Trusts what it has signed, and nothing else.</summary>
    public X509ChainPolicy Trust { get; }

    /// <summary>A new certificate with its key.</summary>
    /// <param name="name">The common name of its subject, and a further host name that it is valid for.</param>
    public X509Certificate2 Issue(string name = "localhost")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in new[] { "localhost", name }.Distinct())
            names.AddDnsName(host);
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, true));
        using var signed = request.Create(Certificate, _now - s_validity / 2, _now + s_validity / 2, RandomNumberGenerator.GetBytes(8));
        return signed.CopyWithPrivateKey(key);
    }

    /// <summary>A new certificate with its key and that of the authority, as PEM text.</summary>
    public string IssuePem(string name = "localhost")
    {
        using var issued = Issue(name);
        using var key = issued.GetECDsaPrivateKey()!;
        return string.Join('\n', key.ExportPkcs8PrivateKeyPem(), issued.ExportCertificatePem(), Certificate.ExportCertificatePem(), "");
    }

    /// <inheritdoc/>
    public void Dispose() => Certificate.Dispose();
}
