using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook;

public sealed partial class Book
{
    /// <summary>Looks for the outcome of a command in all partitions.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public ValueTask<Outcome?> OutcomeOfAsync(CommandId id, CancellationToken cancellationToken) =>
        OutcomeOfAsync(id, aggregate: null, cancellationToken);
}
