namespace Daybook.Servers.Histories.Serializability;

/// <summary>
/// The result of checking whether recorded transactions behaved as if they ran one at a time, in real-time order (strict serializability).
/// </summary>
/// <remarks>
/// <see cref="Anomalies"/> has the first anomaly of each kind in each list, and at most one cycle: the smallest found of the most severe
/// kind.
/// </remarks>
/// <param name="Anomalies">The consistency bugs that the check found. Empty if the check passed.</param>
public sealed record SerializabilityResult(IReadOnlyList<Anomaly> Anomalies)
{
    /// <summary>
    /// Whether the check passed: the transactions behaved as if they ran one at a time, each at some moment between its request and its
    /// response.
    /// </summary>
    public bool IsStrictlySerializable => Anomalies.Count == 0;

    /// <inheritdoc />
    public override string ToString() => IsStrictlySerializable ? "strictly serializable" : string.Join('\n', Anomalies);
}
