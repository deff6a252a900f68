using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>A silo joins with another key store while the book has no personal data that would show the mistake.</summary>
public sealed class OtherKeyStoreTests
{
    private readonly EquippedCluster _silos = new() { SendsPersonalData = false };

    [Fact]
    public void Silo_gets_no_partition_and_cannot_forget_anybody() => _silos.Run(0, async (cluster, traffic) =>
    {
        var (good, bad, ann) = (cluster.Nodes[0].Book!, cluster.Nodes[2], new StreamId("pupil/ann"));
        _silos.LinkOf(bad, EquippedCluster.Keys).Defect = ServerDefect.OtherInstance;
        bad.Crash();
        bad.Start();
        await traffic.RunAsync(seconds: 40, ticksPerRound: 200).ConfigureAwait(false);
        Assert.False(bad.IsOwner);
        Assert.IsType<Outcome.Accepted>(await good.SendAsync(new Enroll("ann", "Ann"), cluster.NewId()).ConfigureAwait(false));

        Task refused = bad.Book!.PersonalData.ForgetAsync(ann).AsTask();
        await refused.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Assert.Equal(ErrorCode.OtherBook, Assert.IsType<DaybookException>(refused.Exception?.InnerException).Code);

        await good.PersonalData.ForgetAsync(ann).ConfigureAwait(false);
        Assert.Null((await good.ReadAsync<Pupil>("ann").ConfigureAwait(false)).State!.Name);
    });
}
