using System.Net.Security;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.ZooKeeper;

/// <summary>Options for the ZooKeeper connection and session.</summary>
/// <param name="ConnectString">The servers, as in <c>host1:2181,host2:2181/chroot</c>. They are tried in random order.</param>
public sealed record ZooKeeperOptions(string ConnectString)
{
    /// <summary>
    /// How long a session survives without a heartbeat. When it expires, other clients can acquire its leases (locks). Default 10 s. The
    /// server clamps the value to its own limits, and may expire a session up to one <c>tickTime</c> late.
    /// </summary>
    /// <remarks>All of the client's timers use the value that the server grants.</remarks>
    public TimeSpan SessionTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time limit for the first connection. Default 15 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Whether the client may connect in read-only mode to a server that has lost its quorum. Default false.</summary>
    public bool AllowReadOnly { get; init; }

    /// <summary>The TLS options for connecting to a server's <c>secureClientPort</c>. Default null: plain TCP.</summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>
    /// The credentials that the client authenticates with whenever it connects or reconnects. At most one may use the <c>sasl</c> scheme.
    /// Default: none.
    /// </summary>
    /// <remarks>They are sent before any other request.</remarks>
    public IReadOnlyList<ZooKeeperCredentials> Credentials { get; init; } = [];

    /// <summary>
    /// The access control list (ACL) for nodes that are created without one. Default: full access for everyone.
    /// <see cref="ZooKeeperAcl.Creator"/> limits access to the same login or client certificate. Existing nodes keep their ACLs.
    /// </summary>
    public IReadOnlyList<ZooKeeperAcl> Acl { get; init; } = ZooKeeperAcl.Open;

    /// <summary>The maximum number of requests in flight. Further requests wait. Default 1,000.</summary>
    public int MaxOutstanding { get; init; } = 1000;

    /// <summary>
    /// The maximum size of a request, in bytes. Match the server's <c>jute.maxbuffer</c> setting. A response may be 1 KiB larger, because a
    /// read also returns the node's metadata. Default 1,048,575 bytes, as on the server.
    /// </summary>
    public int MaxFrameBytes { get; init; } = 0xfffff;

    /// <summary>The time provider, which tests can replace. Default: the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Runs the client's background work and supplies its random numbers. Tests can replace it. Default: the thread pool, or the book's
    /// scheduler.
    /// </summary>
    /// <remarks>The random numbers determine host order and retry jitter.</remarks>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <summary>The logger factory. Default: no logging, or the book's logger factory.</summary>
    public ILoggerFactory Logging { get; init; } = NullLoggerFactory.Instance;

    internal int MaxReplyBytes => MaxFrameBytes + 1024;

    internal void Validate()
    {
        Given(nameof(ConnectString), ConnectString);
        Given(nameof(Credentials), Credentials);
        Given(nameof(Acl), Acl);
        Given(nameof(Time), Time);
        Given(nameof(Scheduler), Scheduler);
        Given(nameof(Logging), Logging);
        if (Credentials.Any(credentials => credentials is null or { Scheme: null or "" }))
            throw ZooKeeperException.BadArgument(
                $"An element of the option {nameof(ZooKeeperOptions)}.{nameof(Credentials)} is null or has no scheme.");
        if (Credentials.Count(credentials => credentials.IsSasl) > 1)
            throw ZooKeeperException.BadArgument(
                $"The option {nameof(ZooKeeperOptions)}.{nameof(Credentials)} has several SASL logins; a session can have only one.");
        Within(nameof(SessionTimeout), SessionTimeout, TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1));
        Within(nameof(ConnectTimeout), ConnectTimeout, TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1));
        Within(nameof(MaxOutstanding), MaxOutstanding, 1, 1_000_000);
        Within(nameof(MaxFrameBytes), MaxFrameBytes, 1024, 1 << 30);
    }

    private static void Given(string option, object? value)
    {
        if (value is null)
            throw ZooKeeperException.BadArgument($"The option {nameof(ZooKeeperOptions)}.{option} is null.");
    }

    private static void Within<T>(string option, T value, T least, T most)
        where T : IComparable<T>
    {
        if (value.CompareTo(least) < 0 || value.CompareTo(most) > 0)
            throw ZooKeeperException.BadArgument(
                $"The option {nameof(ZooKeeperOptions)}.{option} is {value}; it must be from {least} to {most}.");
    }
}

/// <summary>Credentials that authenticate a ZooKeeper session.</summary>
/// <param name="Scheme">The authentication scheme, such as <c>digest</c>.</param>
/// <param name="Value">The credential bytes. For the <c>digest</c> and <c>sasl</c> schemes, they are <c>user:password</c> in UTF-8.</param>
public sealed record ZooKeeperCredentials(string Scheme, ReadOnlyMemory<byte> Value)
{
    /// <summary>Creates user name and password credentials for ZooKeeper's <c>digest</c> authentication scheme.</summary>
    public static ZooKeeperCredentials Digest(string user, string password) =>
        new("digest", System.Text.Encoding.UTF8.GetBytes($"{user}:{password}"));

    /// <summary>Creates user name and password credentials for SASL DIGEST-MD5 authentication.</summary>
    /// <remarks>
    /// The user must be in the server's JAAS file. Client and server prove to each other that they know the password. A wrong password ends
    /// the session (<see cref="ZooKeeperState.AuthFailed"/>). Without TLS, an eavesdropper can guess weak passwords. ZooKeeper 3.9 needs
    /// <c>fips-mode=false</c> for it.
    /// </remarks>
    public static ZooKeeperCredentials Sasl(string user, string password) =>
        new(SaslScheme, System.Text.Encoding.UTF8.GetBytes($"{user}:{password}"));

    internal bool IsSasl => Scheme == SaslScheme;

    private const string SaslScheme = "sasl";
}
