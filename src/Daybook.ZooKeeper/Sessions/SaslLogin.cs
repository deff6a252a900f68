using System.Security.Authentication;
using System.Security.Cryptography;
using System.Text;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper.Sessions;

/// <summary>Logs a new connection in by SASL DIGEST-MD5, before anything else is sent on it.</summary>
internal static class SaslLogin
{
    // Apache's server knows itself by this name, wherever it runs.
    private const string Service = "zookeeper/zk-sasl-md5";

    /// <exception cref="SessionEndedException">The server refuses the user or the password.</exception>
    /// <exception cref="AuthenticationException">The server has no SASL users, or does not know the password itself.</exception>
    public static async Task RunAsync(Connection connection, ZooKeeperCredentials credentials, CancellationToken cancellationToken)
    {
        var (user, password) = Parts(credentials);
        var login = new DigestMd5(user, password, Service, RandomNumberGenerator.GetHexString(32, lowercase: true));
        var challenge = await AskAsync(connection, [], cancellationToken).ConfigureAwait(false);
        if (challenge.Length == 0)
            throw new AuthenticationException(
                "The server offers no SASL login. It needs a JAAS file with a section 'Server' and, from ZooKeeper 3.9 on, " +
                "fips-mode=false, because FIPS mode disables DIGEST-MD5.");
        var answer = await AskAsync(connection, login.Respond(challenge), cancellationToken).ConfigureAwait(false);
        if (!login.IsProof(answer))
            throw new AuthenticationException(
                "The server did not prove that it knows the password of the SASL login; it may be an impostor.");
    }

    private static (string User, string Password) Parts(ZooKeeperCredentials credentials)
    {
        var parts = Encoding.UTF8.GetString(credentials.Value.Span).Split(':', 2);
        return (parts[0], parts.Length > 1 ? parts[1] : "");
    }

    private static async Task<byte[]> AskAsync(Connection connection, byte[] token, CancellationToken cancellationToken)
    {
        connection.Write(Xid.Sasl, OpCode.Sasl, new JuteWriter().Buffer(token).Written.Span);
        await connection.FlushAsync(cancellationToken).ConfigureAwait(false);
        return Answer(await connection.ReadOneAsync(cancellationToken).ConfigureAwait(false));
    }

    private static byte[] Answer(byte[] frame)
    {
        var reader = new JuteReader(frame);
        var (xid, _, error) = (reader.Int(), reader.Long(), (ZooKeeperError)reader.Int());
        if (xid != Xid.Sasl)
            throw new MalformedFrameException($"The server replied to request {xid} while the client was logging in.");
        return error == ZooKeeperError.None ? reader.Buffer() : throw SessionEndedException.AuthFailed();
    }
}
