using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook.Ledgers;

public partial interface ILedgerStore
{
    /// <summary>Creates an open ledger without metadata.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    ValueTask<ILedgerWriter> CreateAsync(CancellationToken cancellationToken) =>
        CreateAsync(ReadOnlyMemory<byte>.Empty, cancellationToken);
}
