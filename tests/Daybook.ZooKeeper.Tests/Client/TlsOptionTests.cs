using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Daybook.Servers;
using Daybook.ZooKeeper.Connecting;

namespace Daybook.ZooKeeper.Tests.Client;

public sealed class TlsOptionTests
{
    /// <summary>Also fails when .NET gets an option that is not copied yet.</summary>
    [Fact]
    public void Every_tls_option_reaches_the_handshake()
    {
        using var authority = new TestAuthority();
        using var certificate = authority.Issue();
        object[] values =
        [
            "host", new X509CertificateCollection(), SslStreamCertificateContext.Create(certificate, null, offline: true), authority.Trust,
            new LocalCertificateSelectionCallback((_, _, _, _, _) => certificate),
            new RemoteCertificateValidationCallback((_, _, _, _) => false),
            X509RevocationMode.Online, SslProtocols.Tls13, new List<SslApplicationProtocol>(), (EncryptionPolicy)1, false,
            .. OperatingSystem.IsLinux() ? [new CipherSuitesPolicy([TlsCipherSuite.TLS_AES_128_GCM_SHA256])] : Array.Empty<object>(),
        ];
        var properties = typeof(SslClientAuthenticationOptions).GetProperties()
            .Where(each => OperatingSystem.IsLinux() || values.Any(each.PropertyType.IsInstanceOfType)).ToList();
        var given = new SslClientAuthenticationOptions();
        properties.ForEach(each => each.SetValue(given, values.Single(each.PropertyType.IsInstanceOfType)));

        var copy = TlsStreams.For("other", given);

        Assert.All(properties, each => Assert.Equal((each.Name, each.GetValue(given)), (each.Name, each.GetValue(copy))));
    }
}
