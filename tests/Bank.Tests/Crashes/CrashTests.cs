using Xunit.Abstractions;

namespace Bank.Tests.Crashes;

/// <summary>On ledgers in a folder.</summary>
public sealed class CrashTests(ITestOutputHelper output) : BankCrashes(output)
{
    protected override int ImportKills => 20;

    protected override int TransferKills => Tier.Size(2, soak: 35);
}
