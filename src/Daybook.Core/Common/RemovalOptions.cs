namespace Daybook;

/// <summary>Options for forgetting a data subject, and for deleting aggregates or a tenant.</summary>
public sealed record RemovalOptions
{
    /// <summary>
    /// Whether to proceed past what would otherwise refuse or hold up the removal, such as a stopped consumer that has not handled the
    /// events, or a read model that cannot be reached. The result names each of them. Default false.
    /// </summary>
    /// <remarks>To release a removal that has started and is stuck, repeat the call with this option.</remarks>
    public bool Force { get; init; }
}
