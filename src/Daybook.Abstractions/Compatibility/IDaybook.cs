using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook;

public partial interface IDaybook
{
    /// <summary>Looks for the outcome of a command in all partitions.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    ValueTask<Outcome?> OutcomeOfAsync(CommandId id, CancellationToken cancellationToken) =>
        OutcomeOfAsync(id, aggregate: null, cancellationToken);
}
