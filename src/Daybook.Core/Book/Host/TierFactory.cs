using Daybook.Coordination;
using Daybook.Ledgers;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>Puts tiers under the ledgers of a book. The book keeps the ledger store and the coordinator open,
/// and disposes of them after what this returns.</summary>
internal delegate ILedgerStore TierFactory(
    ILedgerStore ledgers, ICoordinator coordinator, ICachePeers? peers, Scheduler scheduler, TimeProvider time, ILoggerFactory logging);
