using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Partitions;

public class PlaceIndexTests
{
    [Theory]
    [InlineData(3u)]
    [InlineData(40u)]
    [InlineData(uint.MaxValue)]
    public void Colliding_hashes_are_found_and_removed_like_in_a_list(uint hashes)
    {
        var random = new Random(7);
        var index = new PlaceIndex(64);
        var model = new Dictionary<int, uint>();
        for (var step = 0; step < 20_000; step++)
        {
            var place = random.Next(64);
            if (model.Remove(place, out var known))
            {
                index.Remove(known, place);
            }
            else
            {
                var hash = (uint)random.NextInt64(hashes) * (uint.MaxValue / hashes);
                model.Add(place, hash);
                index.Add(hash, place);
            }
            var wanted = model.Count > 0 ? model.Values.ElementAt(random.Next(model.Count)) : 0;
            Assert.Equal(model.Where(x => x.Value == wanted).Select(x => x.Key).Order(), Places(index, wanted).Order());
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void J5_window_finds_the_last_commands_and_no_older_one(bool filledInBulk)
    {
        const int Capacity = 1500;
        var window = new CommandWindow(Capacity);
        var ids = Enumerable.Range(1, 4000).Select(i => new CommandId(new Guid(i, 0, 0, new byte[8]))).ToArray();
        if (filledInBulk)
            window.BeginFilling();
        for (var i = 0; i < ids.Length; i++)
            window.Add(ids[i], At(i));
        if (filledInBulk)
            window.EndFilling();
        Assert.Equal(Capacity, window.Count);
        for (var i = 0; i < ids.Length; i++)
            Assert.Equal(i < ids.Length - Capacity ? null : At(i), window.Find(ids[i]));
        Assert.Equal(ids[^Capacity..].Select(id => id.Value), window.InOrder().Select(x => x.Key));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    [InlineData(300)]
    public void J5_window_finds_an_id_that_comes_again_at_its_new_place(int capacity)
    {
        var (window, random, places) = (new CommandWindow(capacity), new Random(7), new Dictionary<CommandId, int>());
        window.Hold(0);
        for (var step = 0; step < 20_000; step++)
        {
            if (random.Next(50) == 0)
                window.Release(window.Added - random.Next(capacity));
            var id = new CommandId(new Guid(random.Next(1, 4 * capacity + 200), 0, 0, new byte[8]));
            var isKept = places.TryGetValue(id, out var place) && place >= window.Oldest;
            Assert.Equal(isKept ? At(place) : null, window.Find(id));
            if (!isKept)
                window.Add(id, At(places[id] = (int)window.Added));
        }
    }

    [Fact]
    public void Range_of_places_continues_at_zero()
    {
        var range = new PlaceRange(PlaceRange.Mask, 2);

        Assert.Equal([false, true, true, false], new[] { PlaceRange.Mask - 1, PlaceRange.Mask, 0, 1 }.Select(range.Contains));
    }

    [Fact]
    public void J6_window_leaves_out_the_commands_of_a_range_that_newer_ones_have_pushed_out()
    {
        var window = new CommandWindow(4);
        for (var i = 0; i < 10; i++)
            window.Add(new CommandId(new Guid(i + 1, 0, 0, new byte[8])), At(i));
        Assert.Equal([At(6), At(7)], window.InOrder(3, 8).Select(x => x.Value));
        Assert.Equal([At(8), At(9)], window.InOrder(8, 10).Select(x => x.Value));
    }

    [Fact]
    public void Ids_that_count_up_have_different_hashes() =>
        Assert.InRange(Enumerable.Range(1, 100).Select(i => PlaceIndex.Hash(new Guid(i, 0, 0, new byte[8]))).Distinct().Count(), 50, 100);

    [Fact]
    public void Full_window_does_not_grow()
    {
        const int Commands = 100_000;
        var window = new CommandWindow(100);
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < Commands; i++)
            window.Add(new CommandId(new Guid(i + 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0)), At(i));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 8 * Commands); // an id alone has 16 bytes
    }

    [Fact]
    public void J5_window_keeps_locations_that_are_far_apart()
    {
        long[] ledgers = [1, 1, 1, long.MaxValue];
        uint[] entries = [0, 1, 1022, 1023, 1024, uint.MaxValue];
        int[] bytes = [24, (1 << 22) - 1, 1 << 22, int.MaxValue];
        var (window, random, added) = (new CommandWindow(300), new Random(7), new List<Location>());
        for (var i = 0; i < 5000; i++)
        {
            added.Add(new Location(new LedgerId(ledgers[random.Next(4)]), entries[random.Next(6)], bytes[random.Next(4)]));
            window.Add(new CommandId(new Guid(i + 1, 0, 0, new byte[8])), added[i]);
            Assert.Equal(added[i], window.Find(new CommandId(new Guid(i + 1, 0, 0, new byte[8]))));
            Assert.Equal(added[(int)window.Oldest], window.LocationOf(window.Oldest));
        }
    }

    [Fact]
    public void Replayed_window_takes_less_than_forty_bytes_for_a_command()
    {
        const int Commands = 250_000 / 8; // fills its table as much as the default does
        var window = new CommandWindow(Commands);
        var before = GC.GetAllocatedBytesForCurrentThread();
        window.BeginFilling();
        for (var i = 0; i < Commands; i++)
            window.Add(new CommandId(new Guid(i + 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0)), At(i));
        window.EndFilling();
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 40 * Commands);
    }

    private static Location At(int i) => new(new LedgerId(1), (uint)i, 24);

    private static IEnumerable<int> Places(PlaceIndex index, uint hash)
    {
        for (var probe = index.First(hash); probe.Place >= 0; probe = index.Next(probe))
            yield return probe.Place;
    }
}
