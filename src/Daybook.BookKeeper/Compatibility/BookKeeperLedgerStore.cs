using System.ComponentModel;
using System.Runtime.CompilerServices;
using Daybook.Ledgers;

namespace Daybook.BookKeeper.Store;

public sealed partial class BookKeeperLedgerStore
{
    /// <summary>Creates an open ledger without metadata.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public ValueTask<ILedgerWriter> CreateAsync(CancellationToken cancellationToken) =>
        CreateAsync(ReadOnlyMemory<byte>.Empty, cancellationToken);
}
