using Daybook.Tiering;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Gives each process of a simulated cluster tiers of its own over one under-store, and keeps them to be looked at.</summary>
internal sealed class ProcessTiers(IUnderStore under)
{
    public const int Budget = 1 << 20;
    private readonly List<TieredLedgerStore> _opened = [];

    /// <summary>The under-store as each process reaches it.</summary>
    public List<DistantUnderStore> Reached { get; } = [];

    /// <summary>How much the process with the most has of copied ledgers in memory, in bytes.</summary>
    public long MostMemory => _opened.Max(tiers => tiers.MemoryBytes);

    /// <param name="book">The book.</param>
    /// <param name="after">How long ledgers stay in their own store.</param>
    public void Register(DaybookBuilder book, TimeSpan after) =>
        book.Setup.UseTiers((ledgers, coordinator, _, scheduler, time, _) =>
        {
            Reached.Add(new DistantUnderStore(under, scheduler, time));
            _opened.Add(new TieredLedgerStore(ledgers, coordinator, new TieringOptions
            {
                UnderStore = Reached[^1],
                MemoryBytes = Budget,
                OffloadAfter = after,
                OffloadEvery = TimeSpan.FromMilliseconds(100),
                Scheduler = scheduler,
                Time = time,
            }));
            return _opened[^1];
        });

    /// <summary>Forgets the processes of earlier runs.</summary>
    public void Clear()
    {
        _opened.Clear();
        Reached.Clear();
    }
}
