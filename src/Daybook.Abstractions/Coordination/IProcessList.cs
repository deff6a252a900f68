using System.Globalization;

namespace Daybook.Coordination;

/// <summary>A coordinator that can tell which processes use it. An upgrade is finalized only when none of them is too old.</summary>
internal interface IProcessList
{
    /// <summary>How long a crashed process keeps its leases; null if the coordinator does not say.</summary>
    TimeSpan? LeaseTime => null;

    /// <summary>The processes that hold or wait for a lease. One that has crashed is listed until its leases expire.</summary>
    ValueTask<IReadOnlyList<RunningProcess>> ListProcessesAsync(CancellationToken cancellationToken);

    /// <summary>Stores this process's <see cref="RunningProcess.Address"/> with its leases. Call it before the first lease.</summary>
    void Advertise(string address)
    {
    }

    /// <summary>The process that holds a lease; null if none does, or the coordinator does not store it.</summary>
    ValueTask<RunningProcess?> FindHolderAsync(string name, CancellationToken cancellationToken) => default;
}

/// <summary>A process as it registers itself with its leases.</summary>
/// <param name="Name">Its name in messages and health checks.</param>
/// <param name="NewestLevel">The highest level that it supports.</param>
internal sealed record RunningProcess(string Name, Version NewestLevel)
{
    private const string LevelPrefix = ", up to level ";
    private const string AddressPrefix = ", listening at ";

    public static RunningProcess Here { get; } = new(
        string.Create(CultureInfo.InvariantCulture, $"process {Environment.ProcessId} on {Environment.MachineName}"), BookLevels.Newest);

    /// <summary>Where other silos or replicas reach it; null if it is neither. Release 0.3.0 shows it as part of the name.</summary>
    public string? Address { get; init; }

    /// <summary>What is stored with a lease. Releases before 0.3.0 store only the name, and show this text as one.</summary>
    public string Label => $"{Name}{(Address is null ? "" : AddressPrefix)}{Address}{LevelPrefix}{NewestLevel}";

    public static RunningProcess Parse(string label) =>
        label.LastIndexOf(LevelPrefix, StringComparison.Ordinal) is >= 0 and var at
        && Version.TryParse(label.AsSpan(at + LevelPrefix.Length), out var level)
        && label[..at].Split(AddressPrefix, 2) is var parts
            ? new(parts[0], level) { Address = parts.ElementAtOrDefault(1) }
            : new(label, BookLevels.V02);
}
