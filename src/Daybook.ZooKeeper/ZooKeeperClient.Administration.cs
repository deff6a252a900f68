using Daybook.ZooKeeper.Sessions;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper;

public sealed partial class ZooKeeperClient
{
    /// <summary>Returns a node's access control list.</summary>
    public Task<NodeAcl> GetAclAsync(string path, CancellationToken cancellationToken = default) =>
        SendAsync(OpCode.GetAcl, path, null, static (ref JuteReader r) => new NodeAcl(r.Acl(), r.Stat()), cancellationToken);

    /// <summary>Sets a node's access list.</summary>
    /// <param name="path">The node.</param>
    /// <param name="acl">The permissions of each identity.</param>
    /// <param name="version">The expected version of the list, or -1 for any version.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task<NodeStat> SetAclAsync(
        string path, IReadOnlyList<ZooKeeperAcl> acl, int version = AnyVersion, CancellationToken cancellationToken = default)
    {
        PathRules.Check(path);
        ArgumentNullException.ThrowIfNull(acl);
        ZooKeeperAcl.Check(acl, path);
        return SendAsync(OpCode.SetAcl, path, body => body.Acl(acl).Int(version), static (ref JuteReader r) => r.Stat(), cancellationToken);
    }

    /// <summary>Adds credentials to the session, and resends them after every reconnect.</summary>
    /// <remarks>
    /// If the server rejects them, the session ends (<see cref="ZooKeeperState.AuthFailed"/>). It never rejects <c>digest</c> credentials:
    /// a wrong password just grants no access.
    /// </remarks>
    /// <exception cref="ZooKeeperException">
    /// <see cref="ZooKeeperError.BadArguments"/>: the credentials are for SASL, which authenticates when connecting. Put them in
    /// <see cref="ZooKeeperOptions.Credentials"/>.
    /// </exception>
    public void AddCredentials(ZooKeeperCredentials credentials)
    {
        ArgumentNullException.ThrowIfNull(credentials);
        ArgumentException.ThrowIfNullOrEmpty(credentials.Scheme);
        if (credentials.IsSasl)
            throw ZooKeeperException.BadArgument(
                "A SASL login must happen when the client connects. Add it to " +
                $"{nameof(ZooKeeperOptions)}.{nameof(ZooKeeperOptions.Credentials)}.");
        _session.Authenticate(credentials);
    }

    /// <summary>The identities that the server assigns to this session.</summary>
    public Task<IReadOnlyList<ZooKeeperIdentity>> WhoAmIAsync(CancellationToken cancellationToken = default) => SendAsync(
        () => new Request<IReadOnlyList<ZooKeeperIdentity>>(Scheduler, OpCode.WhoAmI, null, default,
            static (ref JuteReader r) => ReadIdentities(ref r)),
        cancellationToken);

    /// <summary>This session's ephemeral nodes below a path.</summary>
    public Task<IReadOnlyList<string>> EphemeralsAsync(string prefix = "/", CancellationToken cancellationToken = default) =>
        SendAsync<IReadOnlyList<string>>(
            OpCode.GetEphemerals, prefix, null, (ref JuteReader r) => Below(prefix, r.Texts()), cancellationToken);

    /// <summary>How many nodes there are below a path, at all depths.</summary>
    public Task<int> AllChildrenNumberAsync(string path, CancellationToken cancellationToken = default) =>
        SendAsync(OpCode.GetAllChildrenNumber, path, null, static (ref JuteReader r) => r.Int(), cancellationToken);

    /// <summary>The server compares text: it also reports <c>/ab</c> when asked for <c>/a</c>.</summary>
    private string[] Below(string path, string[] found) =>
        [.. found.Select(_session.Servers.ToClient).OfType<string>().Where(
            node => path == "/" || node == path || node.StartsWith(path + "/", StringComparison.Ordinal))];

    private static ZooKeeperIdentity[] ReadIdentities(ref JuteReader reader)
    {
        var identities = new ZooKeeperIdentity[reader.Count(8)];
        for (var i = 0; i < identities.Length; i++)
            identities[i] = new ZooKeeperIdentity(reader.Text(), reader.Text());
        return identities;
    }
}
