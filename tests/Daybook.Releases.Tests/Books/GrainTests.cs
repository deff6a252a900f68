using Daybook.Releases.Grains;
using Daybook.Releases.Tests.Support;
using Daybook.Servers.Processes;

namespace Daybook.Releases.Tests.Books;

/// <summary>Persistent states and journaled grains that a release has stored, activated in a silo of this version.</summary>
[Integration]
public sealed class GrainTests : IDisposable
{
    private readonly FreePorts _ports = new();

    public static TheoryData<string, string> Books => Fixture.Of("grains");

    public void Dispose() => _ports.Dispose();

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Grains_load_what_their_release_recorded_and_continue(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var sample = (GrainsSample)fixture.Sample;
        string[] continued;
        await using (var silo = await sample.StartSiloAsync(_ports.Take()))
        {
            var applied = release == "0.2.0" ? 6 : 1; // a snapshot of 0.2.0 does not name its fold
            Assert.Equal(applied, await silo.Cart(GrainsSample.Snapshotted).AppliedAsync());
            SampleAssert.Same(sample.RecordedGrains, await GrainsSample.DescribeGrainsAsync(silo));
            await ContinueAsync(silo);
            continued = await GrainsSample.DescribeGrainsAsync(silo);
        }

        await using var restarted = await sample.StartSiloAsync(_ports.Take());
        SampleAssert.Same(continued, await GrainsSample.DescribeGrainsAsync(restarted));
        Assert.StartsWith("third with ETag 4;", await restarted.Note(GrainsSample.Cleared).DescribeAsync(), StringComparison.Ordinal);
        Assert.StartsWith("107 at version 2 ", await restarted.Cart(GrainsSample.Cleared).DescribeAsync(), StringComparison.Ordinal);
        Assert.StartsWith("135 at version 7 ", await restarted.Cart(GrainsSample.Snapshotted).DescribeAsync(), StringComparison.Ordinal);
    }

    private static async Task ContinueAsync(SampleSilo silo)
    {
        foreach (var key in GrainsSample.Keys)
        {
            await silo.Note(key).AddAsync("third");
            await silo.Cart(key).RaiseAsync([new ItemAdded(100)]);
        }
    }
}
