using Daybook.Cli.Importing;

namespace Daybook.Cli.Tests.Importing;

/// <summary>What an import knows about streams and commands stays the same when it moves to temporary files.</summary>
public sealed class TemporaryCollectionTests
{
    [Theory]
    [InlineData(7)]
    [InlineData(1000)]
    public void Map_behaves_like_a_sorted_dictionary(int mostInMemory)
    {
        var (random, expected) = (new Random(1), new SortedDictionary<string, CopiedStream>(StringComparer.Ordinal));
        using var map = new TemporaryMap<CopiedStream>(mostInMemory);
        for (var step = 0; step < 3000; step++)
        {
            var key = $"ü\n{random.Next(200)}";
            Assert.Equal(expected.TryGetValue(key, out var known) ? known : (CopiedStream?)null, map[key]);
            if (random.Next(4) == 0 && expected.Remove(key))
                map[key] = null;
            else
                map[key] = expected[key] = new CopiedStream(new(null, key, ""), step,
                    new(new(step, UInt128.MaxValue - (uint)step), step, IsArchived: true, Place: step));
        }

        Assert.Equal(expected.Select(each => (each.Key, each.Value)), map.InOrder());
    }

    [Fact]
    public void List_keeps_changes_to_blocks_that_have_left_memory()
    {
        using var list = new TemporaryList<CommandPart>(blocksInMemory: 2);
        for (var i = 0; i < 3000; i++)
        {
            list.Add(new CommandPart { Ticks = i });
            list[i / 2] = list[i / 2] with { NextInPartition = i };
        }

        Assert.Equal(
            Enumerable.Range(0, 3000).Select(i => new CommandPart { Ticks = i, NextInPartition = i < 1500 ? (2 * i) + 1 : null }),
            list.Range(0, list.Count));
    }
}
