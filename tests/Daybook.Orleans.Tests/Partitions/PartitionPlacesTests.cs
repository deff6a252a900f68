using System.Net;
using Daybook.Orleans.Partitions;

namespace Daybook.Orleans.Tests.Partitions;

public sealed class PartitionPlacesTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    [InlineData(64)]
    [InlineData(1024)]
    public void O7_partitions_are_shared_evenly_and_few_move_when_a_silo_comes(int partitions)
    {
        for (var count = 1; count < 12; count++)
        {
            var silos = Enumerable.Range(0, count).Select(Silo).ToArray();
            var (before, after) = (PlacesOn(partitions, silos), PlacesOn(partitions, [.. silos.Reverse().Prepend(Silo(count))]));
            Assert.InRange(before.CountBy(silo => silo).Max(silo => silo.Value), 0, (partitions + count - 1) / count);
            Assert.InRange(before.Zip(after).Count(pair => !pair.First.Equals(pair.Second)), 0, ((partitions + count - 1) / count) + count);
        }
    }

    [Fact]
    public void O7_restarted_silo_gets_what_it_had()
    {
        var restarted = SiloAddress.New(Silo(1).Endpoint, 99);
        var (before, after) = (PlacesOn(64, Silo(0), Silo(1), Silo(2)), PlacesOn(64, restarted, Silo(0), Silo(2)));
        Assert.Equal(before.Select(silo => silo.Endpoint), after.Select(silo => silo.Endpoint));
    }

    [Fact]
    public void O7_partition_that_an_operator_has_moved_stays_while_its_silo_is_there()
    {
        var silos = Enumerable.Range(0, 3).Select(Silo).ToArray();
        var to = silos.First(silo => !silo.Equals(PlacesOn(8, silos)[5]));
        var moved = new Dictionary<int, string> { [5] = BookSilos.AddressOf(to) };

        Assert.Equal(to, PlacesOn(8, silos, moved)[5]);
        Assert.Equal(PlacesOn(8, [.. silos.Where(silo => !silo.Equals(to))]),
            PlacesOn(8, [.. silos.Where(silo => !silo.Equals(to))], moved));
        Assert.All(PlacesOn(8, silos, Enumerable.Range(0, 8).ToDictionary(partition => partition, _ => moved[5])),
            silo => Assert.Equal(to, silo));
    }

    private static SiloAddress[] PlacesOn(int partitions, params SiloAddress[] silos) =>
        PlacesOn(partitions, silos, new Dictionary<int, string>());

    private static SiloAddress[] PlacesOn(int partitions, SiloAddress[] silos, Dictionary<int, string> moved) =>
        Array.ConvertAll(PartitionPlaces.Of(partitions, Array.ConvertAll(silos, BookSilos.AddressOf), moved), index => silos[index]);

    private static SiloAddress Silo(int number) => SiloAddress.New(new IPEndPoint(IPAddress.Parse($"10.0.0.{number + 1}"), 11111), 1);
}
