using Daybook.ZooKeeper.Connecting;
using Daybook.ZooKeeper.Wire;

namespace Daybook.ZooKeeper;

/// <summary>
/// One read or write in a batch that is sent to ZooKeeper as a single request, with <c>MultiAsync</c> or <c>MultiReadAsync</c>.
/// </summary>
/// <param name="Path">The node's path.</param>
public abstract record ZooKeeperOperation(string Path)
{
    internal abstract OpCode Code { get; }

    internal virtual string ServerPath(ConnectString servers) => servers.ToServer(Path);

    internal virtual void Check() => PathRules.Check(Path);

    internal abstract void WriteTo(JuteWriter body, string serverPath);

    internal JuteWriter Body(string serverPath)
    {
        var body = new JuteWriter();
        WriteTo(body, serverPath);
        return body;
    }

    /// <summary>Creates a node.</summary>
    /// <param name="Path">Its path.</param>
    /// <param name="Data">The new node's data.</param>
    /// <param name="Mode">The new node's lifetime, and whether a sequence number is appended to its name.</param>
    /// <param name="Acl">The new node's access control list, or null for the client's default (<see cref="ZooKeeperOptions.Acl"/>).</param>
    /// <param name="TimeToLive">
    /// How long the node may stay unchanged before the server deletes it, if it has no children. Required for the <c>WithTtl</c> create
    /// modes, and must be null for the others.
    /// </param>
    public sealed record Create(
        string Path, ReadOnlyMemory<byte> Data = default, CreateMode Mode = CreateMode.Persistent, IReadOnlyList<ZooKeeperAcl>? Acl = null,
        TimeSpan? TimeToLive = null) : ZooKeeperOperation(Path)
    {
        private bool HasTtl => Mode is CreateMode.PersistentWithTtl or CreateMode.PersistentSequentialWithTtl;

        private bool IsSequential => Mode is CreateMode.PersistentSequential or CreateMode.EphemeralSequential
            or CreateMode.PersistentSequentialWithTtl;

        // The number belongs below the chroot, not to its name.
        internal override string ServerPath(ConnectString servers) =>
            IsSequential && Path == "/" ? servers.Chroot + "/" : base.ServerPath(servers);

        internal override OpCode Code => HasTtl ? OpCode.CreateTtl : Mode == CreateMode.Container ? OpCode.CreateContainer : OpCode.Create2;

        internal override void Check()
        {
            PathRules.Check(Path, IsSequential);
            if (!Enum.IsDefined(Mode))
                throw ZooKeeperException.BadArgument($"{(int)Mode} is not a valid mode for creating '{Path}'.", Path);
            if (HasTtl != TimeToLive is not null)
                throw ZooKeeperException.BadArgument(
                    $"A time to live is required for the TTL modes and not allowed for the others; '{Path}' is {Mode}.", Path);
            if (TimeToLive <= TimeSpan.Zero)
                throw ZooKeeperException.BadArgument($"The time to live of '{Path}' is {TimeToLive}; it must be positive.", Path);
            ZooKeeperAcl.Check(Acl ?? ZooKeeperAcl.Open, Path);
        }

        internal override void WriteTo(JuteWriter body, string serverPath)
        {
            body.Text(serverPath).Buffer(Data.Span).Acl(Acl ?? ZooKeeperAcl.Open).Int((int)Mode);
            if (TimeToLive is { } ttl)
                body.Long((long)ttl.TotalMilliseconds);
        }
    }

    /// <summary>Deletes a node.</summary>
    /// <param name="Path">The node's path.</param>
    /// <param name="Version">The expected data version, or -1 for any version.</param>
    public sealed record Delete(string Path, int Version = -1) : ZooKeeperOperation(Path)
    {
        internal override OpCode Code => OpCode.Delete;

        internal override void WriteTo(JuteWriter body, string serverPath) => body.Text(serverPath).Int(Version);
    }

    /// <summary>Sets a node's data.</summary>
    /// <param name="Path">The node's path.</param>
    /// <param name="Data">The node's new data.</param>
    /// <param name="Version">The expected data version, or -1 for any version.</param>
    public sealed record Set(string Path, ReadOnlyMemory<byte> Data, int Version = -1) : ZooKeeperOperation(Path)
    {
        internal override OpCode Code => OpCode.SetData;

        internal override void WriteTo(JuteWriter body, string serverPath) => body.Text(serverPath).Buffer(Data.Span).Int(Version);
    }

    /// <summary>A condition that fails the whole batch of operations unless a node exists and has the expected data version.</summary>
    /// <param name="Path">The node's path.</param>
    /// <param name="Version">The expected data version, or -1 to check only that the node exists.</param>
    public sealed record Require(string Path, int Version = -1) : ZooKeeperOperation(Path)
    {
        internal override OpCode Code => OpCode.Check;

        internal override void WriteTo(JuteWriter body, string serverPath) => body.Text(serverPath).Int(Version);
    }

    /// <summary>Reads a node's data.</summary>
    /// <param name="Path">The node's path.</param>
    public sealed record GetData(string Path) : ZooKeeperOperation(Path)
    {
        internal override OpCode Code => OpCode.GetData;

        internal override void WriteTo(JuteWriter body, string serverPath) => body.Text(serverPath).Bool(false);
    }

    /// <summary>Reads the names of a node's children.</summary>
    /// <param name="Path">The node's path.</param>
    public sealed record GetChildren(string Path) : ZooKeeperOperation(Path)
    {
        internal override OpCode Code => OpCode.GetChildren;

        internal override void WriteTo(JuteWriter body, string serverPath) => body.Text(serverPath).Bool(false);
    }
}
