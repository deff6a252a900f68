using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Core.Tests.Reading;

/// <summary>Positions of a book of two partitions in the book of three that was made of it.</summary>
public sealed class FormerPositionsTests
{
    private static readonly FormerPositions s_former = new()
    {
        Book = new Guid("6f2d2a5e-0000-4000-8000-000000000001"),
        Partitions = 2,
        Marks = [[2, 2, 0, 0, 0], [10, 20, 5, 6, 7], [30, 40, 15, 16, 17]],
        Reactions = new Dictionary<string, long[]> { ["mail"] = [5, 6, 7] },
    };

    [Theory]
    [InlineData(2, 2, "0 1")]
    [InlineData(2, 3, "01 12")]
    [InlineData(2, 4, "01 23")]
    [InlineData(3, 3, "0 1 2")]
    [InlineData(3, 2, "0 01 1")]
    public void Partition_overlaps_those_that_share_its_hashes_and_no_others(int before, int after, string expected) =>
        Assert.Equal(expected.Split(' '), Enumerable.Range(0, before).Select(i =>
            string.Concat(new PartitionMap(before).Overlapping(new PartitionId(i), new PartitionMap(after)).Select(p => p.Value))));

    [Theory]
    [InlineData(0, 0, "0 0 0")]
    [InlineData(9, 20, "0 0 7")]
    [InlineData(30, 39, "15 6 7")]
    [InlineData(30, 40, "15 16 17")]
    public void Reader_goes_on_at_the_last_mark_that_it_passed_in_all_overlapping_partitions(long first, long second, string expected)
    {
        var position = new BookPosition(s_former.Book, [new(new JournalOffset(first)), new(new JournalOffset(second))]);
        Assert.Equal(expected, string.Join(' ', s_former.Find(position, Guid.Empty).Places.ToArray()));
    }

    [Fact]
    public void Reader_at_the_former_end_gets_the_transactions_that_repartitioning_completed()
    {
        var former = new FormerPositions { Book = s_former.Book, Partitions = 1, Marks = [[0, 0], [10, 7], [10, 8]] };
        var end = new BookPosition(former.Book, [new(new JournalOffset(10))]);
        Assert.Equal(7, former.Find(end, Guid.Empty).Places[0].Next.Value);
    }

    [Theory, InlineData("mail", 16, 6L), InlineData("mail", 17, null), InlineData("other", 16, null)]
    public void Only_the_first_owner_starts_a_former_reaction_at_its_former_place(string reaction, long takenOverAt, long? expected) =>
        Assert.Equal(expected, s_former.StartOf(reaction, new PartitionId(1), new JournalOffset(takenOverAt))?.Value);

    [Fact]
    public void Thinning_drops_every_other_mark_of_the_first_half() =>
        Assert.Equal([0, 2, 4, 5, 6, 7, 8, 9], FormerPositions.Thin(Marks(10, 1)).Select(mark => mark[0]));

    [Fact]
    public async Task Marks_that_fit_are_all_stored() => Assert.Equal(s_former.Marks, (await StoredAsync(s_former)).Marks);

    [Fact]
    public async Task Marks_that_do_not_fit_are_thinned_between_the_first_and_the_last()
    {
        var marks = (await StoredAsync(s_former with { Partitions = 29, Marks = Marks(1000, 32) })).Marks;
        Assert.InRange(marks.Count, 100, 999);
        Assert.Equal((0, 999), (marks[0][0], marks[^1][0]));
    }

    [Fact]
    public async Task First_and_last_mark_stay_even_if_they_need_several_records()
    {
        var (former, coordinator) = (s_former with { Partitions = 39_997, Marks = Marks(2, 40_000) }, new MemoryCoordinator());
        await former.WriteAsync(coordinator, default);
        Assert.Equal(3, (await coordinator.ListAsync(FormerPositions.Key)).Count);
        Assert.Equal(former.ToBytes(), (await FormerPositions.ReadAsync(coordinator, default))!.ToBytes());
    }

    [Fact]
    public void Last_two_marks_stay_however_many_partitions_there_are()
    {
        var former = s_former with { Partitions = 12_000, Marks = Marks(5, 12_003) };
        Assert.Equal([0, 3, 4], FormerPositions.FromJson(former.ToBytes()).Marks.Select(mark => mark[0]));
    }

    [Fact]
    public async Task Newer_format_is_refused_by_name()
    {
        var error = await Assert.ThrowsAsync<DaybookException>(() => StoredAsync(s_former with { Format = 3 }));
        Assert.Equal(ErrorCode.NewerFormat, error.Code);
        Assert.Matches("'book/former' has format 3.*Use the version that wrote it, or a later one", error.Message);
    }

    private static long[][] Marks(int count, int offsets) =>
        [.. Enumerable.Range(0, count).Select(i => Enumerable.Repeat((long)i, offsets).ToArray())];

    private static async Task<FormerPositions> StoredAsync(FormerPositions former)
    {
        var coordinator = new MemoryCoordinator();
        await coordinator.CreateAsync(FormerPositions.Key, former.ToBytes());
        return (await FormerPositions.ReadAsync(coordinator, default))!;
    }
}
