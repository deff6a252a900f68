using System.ComponentModel;
using System.Runtime.CompilerServices;
using Daybook.Ledgers;

namespace Daybook.Testing.Faults;

public sealed partial class FaultyLedgerStore
{
    /// <summary>Wraps a ledger store to inject faults, using the thread pool.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public FaultyLedgerStore(ILedgerStore inner)
        : this(inner, scheduler: null)
    {
    }

    /// <summary>Creates an open ledger without metadata.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public ValueTask<ILedgerWriter> CreateAsync(CancellationToken cancellationToken) =>
        CreateAsync(ReadOnlyMemory<byte>.Empty, cancellationToken);
}
