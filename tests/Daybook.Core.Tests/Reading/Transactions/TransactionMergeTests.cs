using Daybook.Core.Consumers;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Reading;

/// <summary>The merge alone, on random journals that it is given in random pieces.</summary>
public sealed class TransactionMergeTests
{
    private static readonly int s_seeds = Tier.Size(8, soak: 300);

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Units_are_whole_and_in_order_and_a_reader_resumes_after_each(bool isRepartitioned, bool hasOrphans)
    {
        for (var seed = 0; seed < s_seeds; seed++)
        {
            var book = new RandomJournals(seed, turns: 400);
            if (isRepartitioned)
                book.Repartition();
            if (hasOrphans)
                book.DetachDecisions();
            var all = Read(book, book.Extents, null, new Random(seed));
            Assert.InRange(all.Count, 10, int.MaxValue);
            for (var taken = 0; taken <= all.Count; taken++)
            {
                var units = taken == 0 ? all : [.. all[..taken], .. Read(book, book.Extents, all[taken - 1].After, new Random(taken))];
                Assert.Equal(book.Committed, units.ToDictionary(each => CommandOf(each.Unit), each => each.Unit.Events.Count));
                Assert.DoesNotContain(units, each => each.Unit.LacksEvents);
                AssertInOrder(units);
            }
            Assert.All(all.Zip(all.Skip(1)), pair => Assert.Equal(
                (true, false), (pair.First.After.Covers(pair.First.Unit.Position), pair.First.After.Covers(pair.Second.Unit.Position))));
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Truncated_book_yields_all_kept_events_and_marks_the_transactions_that_lack_some(bool isRepartitioned)
    {
        for (var seed = 0; seed < s_seeds * 10; seed++)
        {
            var (book, random) = (new RandomJournals(seed, turns: 400), new Random(seed));
            if (isRepartitioned)
                book.Repartition();
            var extents = Array.ConvertAll(
                book.Extents, each => each with { Start = new(random.Next(2) * random.NextInt64(each.End.Value)) });
            var kept = book.Journals.SelectMany((steps, i) => steps.Skip((int)extents[i].Start.Value)).SelectMany(step => step.Events)
                .Count(e => book.Committed.ContainsKey(e.Metadata.CommandId));
            var all = Read(book, extents, null, random);
            var taken = random.Next(all.Count) + 1;

            foreach (var units in new[] { all, [.. all[..taken], .. Read(book, extents, all[taken - 1].After, random)] })
            {
                Assert.Equal(kept, units.Sum(each => each.Unit.Events.Count));
                Assert.All(units.Select(each => each.Unit), unit => Assert.True(unit.Events.Count == book.Committed[CommandOf(unit)]
                    ? !unit.LacksEvents || isRepartitioned : unit.LacksEvents));
                AssertInOrder(units);
            }
        }
    }

    [Fact]
    public void Too_many_held_copies_are_delivered_in_parts_that_are_marked()
    {
        var book = new RandomJournals(seed: 1, turns: 2000);
        book.Repartition();

        var units = Read(book, book.Extents, null, new Random(1), mostHeld: 2);

        Assert.Equal(book.Committed.Values.Sum(), units.Sum(each => each.Unit.Events.Count));
        Assert.Contains(units, each => each.Unit.LacksEvents);
        Assert.All(units, each => Assert.Equal(each.Unit.Events.Count < book.Committed[CommandOf(each.Unit)], each.Unit.LacksEvents));
        Assert.All(units, each => Assert.Equal(each.Unit.LacksEvents, each.Unit.IsSplit));
        Assert.All(units, each => Assert.InRange(each.After.ToString().Count(c => c == '.'), 0, 3));
        AssertInOrder(units);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Record_that_a_census_missed_in_an_untruncated_journal_is_awaited(int late)
    {
        var id = new TransactionId(default, new(1), 1);
        var book = new RandomJournals(seed: 0, turns: 0);
        book.Journals[0].Add(new(default, TransactionStep.Decided, id) { Participants = [new(1)] });
        book.Journals[1].Add(new(new(new(1), new(0)), TransactionStep.Prepared, id));
        book.Journals[1].Add(new(new(new(1), new(1)), TransactionStep.Committed, id));
        var extents = book.Extents;
        (extents[late], extents[2]) = (extents[late] with { End = default }, extents[2] with { Start = new(5), End = new(5) });
        var merge = new TransactionMerge(TransactionPosition.At(Guid.Empty, extents.Select(each => each.Start)), extents, isEndless: true);
        var census = new BranchCensus();
        census.Add(book.Journals[1 - late][0]);
        merge.Add(census);

        foreach (var lane in new[] { 1 - late, late })
        {
            Feed(book, merge.Lanes[lane], 2);
            merge.Advance(10);
        }

        var run = merge.Output.Take()!;
        Assert.DoesNotContain(run.Units, unit => unit.LacksEvents);
        Assert.True(run.After.Covers(book.Journals[1][1].Position));
    }

    [Fact]
    public void Journals_that_wait_for_each_other_are_reported()
    {
        var book = new RandomJournals(seed: 0, turns: 0);
        foreach (var (own, other) in new[] { (new PartitionId(0), new PartitionId(1)), (new PartitionId(1), new PartitionId(0)) })
            book.Journals[own.Value].Add(new(new(own, default), TransactionStep.Decided, new(own, new(1), 1)) { Participants = [other] });

        var error = Assert.Throws<DaybookException>(() => Read(book, book.Extents, null, new Random(0)));

        Assert.Equal(ErrorCode.Corrupted, error.Code);
    }

    private static CommandId CommandOf(MergedUnit unit) => unit.Events.Select(e => e.Metadata.CommandId).Distinct().Single();

    private static void AssertInOrder(List<(MergedUnit Unit, TransactionPosition After)> units)
    {
        foreach (var stream in units.SelectMany(each => each.Unit.Events).GroupBy(e => e.Stream, e => e.Version.Value))
            Assert.True(stream.Zip(stream.Skip(1)).All(pair => pair.Second == pair.First + 1), $"{string.Join(' ', stream)}");
    }

    private static List<(MergedUnit Unit, TransactionPosition After)> Read(
        RandomJournals book, JournalExtent[] extents, TransactionPosition? from, Random random, int mostHeld = 1000)
    {
        from = from is null ? TransactionPosition.At(Guid.Empty, extents.Select(each => each.Start)) : TransactionPosition.Parse($"{from}");
        var merge = new TransactionMerge(from, extents, isEndless: false) { MostHeldCopies = mostHeld };
        var units = new List<(MergedUnit, TransactionPosition)>();
        while (!merge.HasEnded)
        {
            merge.Advance(random.Next(1, 6));
            var wanted = merge.Lanes.Where(lane => merge.Wants(lane) && lane.Read < lane.Extent.End).ToList();
            if (merge.Output.Take() is { } run)
                units.AddRange(run.Units.Select((unit, i) => (unit, run.PositionAfter(i))));
            else if (merge.NeedsCensus)
                merge.Add(Count(book, merge.Output.Now, merge.IsInCopies));
            else if (wanted.Count > 0)
                Feed(book, wanted[random.Next(wanted.Count)], random.Next(1, 12));
            else
                Assert.True(merge.HasEnded, "The merge is stuck.");
        }
        return units;
    }

    private static void Feed(RandomJournals book, MergeLane lane, int records)
    {
        JournalStep[] steps = [.. book.Journals[lane.Partition.Value].Skip((int)lane.Read.Value).Take(records)];
        lane.Add(new StepBatch(lane.Read.Plus(steps.Length), steps));
    }

    private static BranchCensus Count(RandomJournals book, TransactionPosition from, bool areCopies)
    {
        var census = new BranchCensus();
        foreach (var pass in census.Passes(areCopies))
            book.Journals.SelectMany(steps => steps).Where(step => !from.Covers(step.Position)).ToList().ForEach(pass);
        return census;
    }
}
