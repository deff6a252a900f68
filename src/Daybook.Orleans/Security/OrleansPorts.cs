namespace Daybook.Orleans;

/// <summary>The ports on which an Orleans silo listens.</summary>
[Flags]
public enum OrleansPorts
{
    /// <summary>No port.</summary>
    None = 0,

    /// <summary>The port for Orleans clients.</summary>
    Gateway = 1,

    /// <summary>The port for other silos. All silos of a cluster must agree whether it is trusted. Replicas never trust it.</summary>
    Silo = 2,
}
