using System.Net;

namespace Daybook.Orleans;

/// <summary>How the replicas of an application share a book, set by <c>OnReplicas</c>.</summary>
public sealed record ReplicaOptions
{
    /// <summary>Whether each replica owns some of the partitions. Otherwise one replica owns them all, which makes transactions much
    /// faster. All replicas must have the same value. Default false.</summary>
    public bool SpreadPartitions { get; set; }

    /// <summary>The IP address at which the other replicas reach this one. The setting <c>Daybook:Replicas:Address</c> overrides it.
    /// Default null: the container's address in a container, and the loopback address elsewhere.</summary>
    public IPAddress? Address { get; set; }

    /// <summary>The TCP port at which the other replicas reach this one. The setting <c>Daybook:Replicas:Port</c> overrides it. Default 0:
    /// a free port.</summary>
    public int Port { get; set; }
}
