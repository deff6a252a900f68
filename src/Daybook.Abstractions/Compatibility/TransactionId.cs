using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Daybook;

public readonly partial record struct TransactionId
{
    /// <summary>Another name for <see cref="Coordinator"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), JsonIgnore]
    public PartitionId Home => Coordinator;

    /// <summary>Another name for <see cref="CoordinatorEpoch"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), JsonIgnore]
    public Epoch HomeEpoch => CoordinatorEpoch;
}
