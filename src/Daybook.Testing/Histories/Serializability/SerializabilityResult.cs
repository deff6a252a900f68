namespace Daybook.Testing.Histories.Serializability;

/// <summary>The result of a strict serializability check.</summary>
/// <remarks>
/// <see cref="Anomalies"/> has the first anomaly of each kind in each list, and at most one cycle: the smallest found of the most severe
/// kind.
/// </remarks>
/// <param name="Anomalies">The violations of strict serializability that the check found.</param>
public sealed record SerializabilityResult(IReadOnlyList<Anomaly> Anomalies)
{
    /// <summary>Whether some order of the transactions explains all reads and agrees with real time.</summary>
    public bool IsStrictlySerializable => Anomalies.Count == 0;

    /// <inheritdoc />
    public override string ToString() => IsStrictlySerializable ? "strictly serializable" : string.Join('\n', Anomalies);
}
