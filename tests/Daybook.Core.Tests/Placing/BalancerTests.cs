using Xunit.Abstractions;

namespace Daybook.Core.Tests.Placing;

public sealed class BalancerTests(ITestOutputHelper output)
{
    private static readonly Dictionary<int, string> s_unmoved = [];

    public static TheoryData<int, bool> Books
    {
        get
        {
            var books = new TheoryData<int, bool>();
            foreach (var partitions in (int[])[1, 2, 3, 5, 8, 13, 16, 64, 100, 384, 1024])
            {
                books.Add(partitions, false);
                books.Add(partitions, true);
            }
            return books;
        }
    }

    [Theory, MemberData(nameof(Books))]
    public void O7_each_silo_gets_work_and_a_change_moves_at_most_half_more_than_it_must(int partitions, bool hasBuilds)
    {
        var random = new Random(partitions);
        int[] leads = hasBuilds ? [0] : [];
        List<string> silos = [Silo(0)];
        var last = Adapt(Assignment.Hashed(partitions, [.. silos], s_unmoved), silos, leads);
        for (var step = 1; step < 150; step++)
        {
            var joins = silos.Count == 1 || random.Next(10) < (step < 90 ? 8 : 1);
            var silo = joins ? Silo(step) : random.Next(3) == 0 ? last.AddressOf(0) : silos[random.Next(silos.Count)];
            silos = joins ? [.. silos, silo] : [.. silos.Except([silo])];
            var must = joins ? partitions / silos.Count : CountOf(last, silo);

            var next = Adapt(last, silos, leads);

            Assert.InRange(Moves(last, next), must, 1.5 * must);
            var counts = silos.Where(each => !hasBuilds || each != next.AddressOf(0)).Select(each => CountOf(next, each)).ToList();
            Assert.InRange(counts.DefaultIfEmpty().Max() - counts.DefaultIfEmpty().Min(), 0, 1);
            Assert.Equal(Math.Min(partitions, silos.Count), next.Places.Distinct().Count());
            Assert.Equal(next.Digest(), Adapt(next, silos.OrderBy(_ => random.Next()), leads).Digest());
            Assert.True(!hasBuilds || !joins || last.AddressOf(0) == next.AddressOf(0));
            last = next;
        }
    }

    [Theory]
    [InlineData(8, 2, 4, 4, 4)] // with one less, the other silo would have the higher load
    [InlineData(8, 3, 2, 2, 2)]
    [InlineData(8, 6, 1, 1, 2)] // relieving the successor would double the moves
    [InlineData(16, 2, 7, 7, 7)]
    [InlineData(384, 48, 6, 7, 7)] // with 6 or 7, two silos have the load of 9
    [InlineData(1024, 4, 208, 208, 208)]
    public void Silo_that_runs_builds_gets_fewer(int partitions, int count, int afterJoins, int afterFirstBuild, int ofSuccessor)
    {
        var larger = Grown(partitions, count + 1, leads: [0]);

        Assert.Equal(afterJoins, OfLead(Grown(partitions, count, leads: [0])));
        Assert.Equal(afterFirstBuild, OfLead(Adapt(Grown(partitions, count, leads: []), Silos(count), leads: [0])));
        Assert.Equal(ofSuccessor, OfLead(Adapt(larger, larger.Silos.Except([larger.AddressOf(0)]), leads: [0])));

        static int OfLead(Assignment assignment) => CountOf(assignment, assignment.AddressOf(0));
    }

    [Theory, InlineData(8, 3), InlineData(12, 20), InlineData(96, 20), InlineData(384, 20), InlineData(384, 100)]
    public void O7_builds_are_spread_evenly_and_move_only_with_a_silo_that_joins_or_leaves(int partitions, int builds)
    {
        var random = new Random(partitions + builds);
        int[] leads = [.. Enumerable.Range(0, builds).Select(build => build % partitions)];
        List<string> silos = [Silo(0)];
        var last = Adapt(Assignment.Hashed(partitions, [.. silos], s_unmoved), silos, leads);
        for (var step = 1; step < 120; step++)
        {
            var joins = silos.Count == 1 || random.Next(10) < (step < 80 ? 8 : 1);
            var silo = joins ? Silo(step) : silos[random.Next(silos.Count)];
            silos = joins ? [.. silos, silo] : [.. silos.Except([silo])];

            var next = Adapt(last, silos, leads);

            var share = (builds + silos.Count - 1) / silos.Count;
            Assert.InRange(leads.CountBy(next.AddressOf).Max(each => each.Value), share, builds <= partitions ? share : share + 1);
            var moved = leads.Where(lead => last.AddressOf(lead) != next.AddressOf(lead));
            Assert.True(builds > partitions || moved.All(lead => (joins ? next : last).AddressOf(lead) == silo));
            Assert.Equal(Math.Min(partitions, silos.Count), next.Places.Distinct().Count());
            Assert.Equal(next.Digest(), Adapt(next, silos.OrderBy(_ => random.Next()), leads).Digest());
            var must = joins ? CountOf(next, silo) : CountOf(last, silo);
            Assert.InRange(Moves(last, next), must, Math.Max(1.5 * must, must + 1));
            last = next;
        }
    }

    [Fact]
    public void Silo_with_one_more_build_gets_fewer_partitions()
    {
        int[] leads = [.. Enumerable.Range(0, 20)];

        var assignment = Adapt(Grown(96, 12, leads: []), Silos(12), leads);

        var counts = leads.CountBy(assignment.AddressOf).ToLookup(each => each.Value, each => CountOf(assignment, each.Key));
        Assert.Equal(8, counts[2].Count());
        Assert.All(counts[2], count => Assert.InRange(count, 7, 8));
        Assert.All(counts[1], count => Assert.InRange(count, 9, 10));
    }

    [Fact]
    public void Reports_of_silos_with_different_projections_are_combined()
    {
        Assert.Equal([0, 0, 1, 2], BuildLeads.Combine([[0, 1], null, [0, 0, 2]], last: [7]).Order());
        Assert.Equal([7], BuildLeads.Combine([null], last: [7]));
    }

    [Theory, InlineData(8, 6), InlineData(64, 10), InlineData(384, 47), InlineData(384, 48)]
    public void First_assignment_moves_only_what_hashing_left_uneven(int partitions, int count)
    {
        for (var first = 0; first < 200; first += 10)
        {
            string[] silos = [.. Enumerable.Range(first, count).Select(Silo)];
            var hashed = Assignment.Hashed(partitions, silos, s_unmoved);
            var lacking = silos.Sum(silo => Math.Max(0, (partitions / count) - CountOf(hashed, silo)));

            Assert.Equal(lacking, Moves(hashed, Adapt(hashed, silos, leads: [])));
        }
    }

    [Fact]
    public void O7_silo_number_48_moves_only_its_share()
    {
        var before = Grown(384, 47, leads: [0]);
        var moves = Moves(before, Adapt(before, Silos(48), leads: [0]));
        var hashed = Moves(Assignment.Hashed(384, Silos(47), s_unmoved), Assignment.Hashed(384, Silos(48), s_unmoved));

        output.WriteLine($"{moves} moves, and {hashed} by hashing");
        Assert.Equal(8, moves);
    }

    [Fact]
    public void O7_moved_partition_counts_toward_its_silos_share_and_returns_with_it()
    {
        var silos = Silos(4);
        var even = Grown(8, 4, leads: []);
        var to = silos.First(silo => silo != even.AddressOf(5));
        var moved = new Dictionary<int, string> { [5] = to, [99] = to };

        var pinned = Balancer.Adapt(even, silos, moved, []);
        var away = Balancer.Adapt(pinned, silos.Except([to]), moved, []);
        var all = Balancer.Adapt(even, silos, Enumerable.Range(0, 8).ToDictionary(partition => partition, _ => to), []);

        Assert.Equal((to, 2, 2), (pinned.AddressOf(5), CountOf(pinned, to), Moves(even, pinned)));
        Assert.DoesNotContain(to, away.Silos);
        Assert.Equal(to, Balancer.Adapt(away, silos, moved, []).AddressOf(5));
        Assert.Equal(8, CountOf(all, to));
        Assert.Equal(2, CountOf(Adapt(all, silos, leads: []), to));
    }

    private static Assignment Grown(int partitions, int count, int[] leads) => Enumerable.Range(1, count)
        .Aggregate(Assignment.Hashed(partitions, Silos(1), s_unmoved), (last, silos) => Adapt(last, Silos(silos), leads));

    private static Assignment Adapt(Assignment last, IEnumerable<string> silos, int[] leads) =>
        Balancer.Adapt(last, silos, s_unmoved, leads);

    private static int Moves(Assignment from, Assignment to) =>
        Enumerable.Range(0, to.Places.Length).Count(partition => from.AddressOf(partition) != to.AddressOf(partition));

    private static int CountOf(Assignment assignment, string silo) => assignment.Places.Count(place => assignment.Silos[place] == silo);

    private static string[] Silos(int count) => [.. Enumerable.Range(0, count).Select(Silo)];

    private static string Silo(int number) => $"10.0.0.{number + 1}:11111";
}
