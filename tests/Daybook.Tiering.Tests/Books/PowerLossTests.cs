using Daybook.Embedded.Tests.PowerLoss;
using Daybook.Files;
using Daybook.Testing.Faults;

namespace Daybook.Tiering.Tests.Books;

/// <summary>
/// A whole book on a disk that loses what was not flushed, whose closed ledgers leave while it works. It has to hold what the same run
/// holds without tiers: all that was acknowledged, once.
/// </summary>
[Slow]
public sealed class PowerLossTests
{
    private const int MostLosses = 800;
    private const int Least = 5;
    private TieredLedgerStore? _tiers;
    private readonly HashSet<LedgerId> _left = [];

    private static int Losses => Tier.Size(20, soak: 40);

    public static TheoryData<int> Seeds => Tier.Range(1, 4, sample: [1]);

    [Theory]
    [MemberData(nameof(Seeds))]
    public async Task K5_whole_book_keeps_what_it_acknowledged_while_its_ledgers_move(int seed)
    {
        var run = new PowerLossRun(seed) { Prepare = AddTiers, Meanwhile = OffloadAsync };
        // on a busy machine the power often goes before a ledger could leave
        for (var loss = 0; loss < Losses || (_left.Count < Least && loss < MostLosses); loss++)
            await run.LiveAsync();
        await run.ExpectAllAsync();
        Assert.InRange(_left.Count, Least, int.MaxValue);
    }

    private void AddTiers(DaybookBuilder builder, IFileSystem files) => builder.Setup.UseTiers((ledgers, coordinator, _, _, time, _) =>
        _tiers = new TieredLedgerStore(ledgers, coordinator, new TieringOptions
        {
            UnderStore = new FolderUnderStore("under", files),
            OffloadAfter = TimeSpan.Zero,
            MemoryBytes = 1 << 20,
            DiskFolder = "cache",
            DiskBytes = 64 << 20,
            Files = files,
            Time = time,
        }));

    private async Task OffloadAsync()
    {
        try
        {
            await _tiers!.OffloadAsync();
            await foreach (var ledger in _tiers.ListAsync())
            {
                if (!await _tiers.Offload.IsKeptAsync(ledger, default))
                    _left.Add(ledger);
            }
        }
        catch (Exception lost) when (lost is DaybookException or SimulatedCrashException)
        {
            return;
        }
    }
}
