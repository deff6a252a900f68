using System.Net.Security;
using System.Security.Authentication;

namespace Daybook.ZooKeeper.Connecting;

/// <summary>Encrypts what is sent to a server, by options that several connections share.</summary>
internal static class TlsStreams
{
    public static async Task<Stream> EncryptAsync(
        Stream plain, string host, SslClientAuthenticationOptions tls, CancellationToken cancellationToken)
    {
        var encrypted = new SslStream(plain);
        await encrypted.AuthenticateAsClientAsync(For(host, tls), cancellationToken).ConfigureAwait(false);
        return encrypted;
    }

    /// <summary>A copy of all options, with the host to verify unless they name one.</summary>
    public static SslClientAuthenticationOptions For(string host, SslClientAuthenticationOptions tls)
    {
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = tls.TargetHost ?? host,
            ClientCertificates = tls.ClientCertificates,
            ClientCertificateContext = tls.ClientCertificateContext,
            LocalCertificateSelectionCallback = tls.LocalCertificateSelectionCallback,
            RemoteCertificateValidationCallback = tls.RemoteCertificateValidationCallback,
            CertificateChainPolicy = tls.CertificateChainPolicy,
            CertificateRevocationCheckMode = tls.CertificateRevocationCheckMode,
            EnabledSslProtocols = tls.EnabledSslProtocols,
            CipherSuitesPolicy = tls.CipherSuitesPolicy,
            ApplicationProtocols = tls.ApplicationProtocols,
            AllowRenegotiation = tls.AllowRenegotiation,
            AllowTlsResume = tls.AllowTlsResume,
            EncryptionPolicy = tls.EncryptionPolicy,
        };
        if (OperatingSystem.IsLinux() || OperatingSystem.IsWindows())
            (options.AllowRsaPssPadding, options.AllowRsaPkcs1Padding) = (tls.AllowRsaPssPadding, tls.AllowRsaPkcs1Padding);
        return options;
    }

    /// <summary>The message of a failure with its cause. TLS keeps that, such as the peer's alert, in an inner exception.</summary>
    public static string ReasonOf(Exception e) =>
        e is AuthenticationException or IOException && e.GetBaseException().Message is var cause
            && !e.Message.Contains(cause, StringComparison.Ordinal) && e.InnerException is not EndOfStreamException
            ? $"{e.Message} {cause}" : e.Message;
}
