using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Daybook.Servers;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Postgres.Tests.Support;

/// <summary>Makes a test's own server ask for what a managed one does.</summary>
internal static class Logins
{
    /// <summary>Creates the login <c>shop</c>, which needs its password and may create schemas.</summary>
    /// <returns>Its connection string, without the password.</returns>
    internal static async Task<string> RequirePasswordAsync(this PostgresServer server, string password)
    {
        await server.QueryAsync($"create role shop login password '{password}'; grant create on database postgres to shop");
        await File.WriteAllLinesAsync(await server.QueryAsync("show hba_file"),
            ["host all shop 127.0.0.1/32 scram-sha-256", "host all all 127.0.0.1/32 trust", "local all all trust"]);
        await server.QueryAsync("select pg_reload_conf()");
        var login = server.ConnectionStringTo("postgres", "shop");
        await Wait.UntilAsync(
            async () => await Record.ExceptionAsync(() => Sql.QueryAsync(login, "select 1")) is NpgsqlException, "it needed a password");
        return login;
    }

    /// <summary>Turns TLS on.</summary>
    /// <returns>The server's certificate, which no machine trusts.</returns>
    internal static async Task<X509Certificate2> EncryptAsync(this PostgresServer server)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=db", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        var file = Path.Combine(await server.QueryAsync("show data_directory"), "server.pem");
        await server.QueryAsync($"copy (select) to '{file}'"); // so that the server's user owns it
        await File.WriteAllLinesAsync(file, [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await server.SetAsync("ssl_cert_file", "server.pem");
        await server.SetAsync("ssl_key_file", "server.pem");
        await server.SetAsync("ssl", "on");
        return X509CertificateLoader.LoadCertificate(certificate.RawData);
    }
}
