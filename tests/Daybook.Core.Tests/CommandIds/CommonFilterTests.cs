using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.CommandIds;

public sealed class CommonFilterTests
{
    private const int FirstBytes = 1280;
    private const int IdsInFirst = 1024;

    private readonly FilterBudget _budget = new(1 << 20);

    [Fact]
    public void Filters_grow_and_the_oldest_rules_nothing_out_once_it_is_dropped()
    {
        var filters = new CommonFilters(_budget, FirstBytes);

        var runs = Enumerable.Range(0, 40).Select(_ => Write(filters, IdsInFirst)).ToList();

        Assert.Equal([1, 4, 16, 16, 16], runs.Select(run => run.Filter!).Distinct().Select(filter => filter.Bytes / FirstBytes));
        Assert.Equal([runs[0].Filter], runs.Select(run => run.Filter!).Where(filter => filter.IsDropped));
        Assert.Equal(52 * FirstBytes, _budget.Bytes);
        Assert.All(runs, run => Assert.All(run.Ids, id => Assert.True(run.Filter!.MayContain(CommonFilter.KeyOf(id).Hash))));
        Assert.InRange(IdsFrom(-10_000, 10_000).Count(id => runs[1].Filter!.MayContain(CommonFilter.KeyOf(id).Hash)), 1, 300);
    }

    [Fact]
    public void They_take_only_memory_that_the_other_filters_leave()
    {
        var filters = new CommonFilters(new FilterBudget(long.MaxValue, within: _budget), FirstBytes);
        var first = Write(filters, 1).Filter!;
        var wanted = _budget.Limit - (FirstBytes / 2);

        Assert.Equal(wanted, _budget.Claim(0, wanted));
        Assert.True(first.IsDropped);
        Assert.Equal(wanted, _budget.Bytes);
        Assert.Null(Write(filters, 1).Filter);
    }

    [Fact]
    public async Task J5_every_id_is_found_after_merges_of_runs_with_and_without_a_common_filter()
    {
        await using var busy = new BusyBook { Options = o => o.Partitions = 4 };
        var ids = new List<CommandId>();
        await busy.OpenAsync();
        await SendAsync(rounds: 14);
        Assert.Contains(Runs(), open => open.Run.Layout.Count > 2 * BusyBook.Window);
        Assert.All(Runs(), open => Assert.Single(open.Common!));
        await ExpectAllAsync();

        await busy.OpenAsync();
        await SendAsync(rounds: 14);

        Assert.Equal([false, true], Runs().Select(open => open.Common is not null).Distinct().Order());
        await ExpectAllAsync();
        Owner().Index.Runs.Common.Clear();
        await ExpectAllAsync();

        Partition.PartitionOwner Owner() => busy.Book.OwnerOf(busy.Book.Engine.Plan.Map.Of(StreamId.For("wallet", "busy")));
        IReadOnlyList<OpenRun> Runs() => Owner().Index.Runs.Current.All;

        async Task SendAsync(int rounds)
        {
            for (var round = 0; round < rounds; round++)
            {
                var next = ids.Count;
                ids.AddRange(IdsFrom(next, BusyBook.Window / 2));
                await busy.TrafficAsync(BusyBook.Window / 2, () => ids[next++]);
                await Owner().Index.CatchUpAsync(default);
                await Owner().Index.IdleAsync();
            }
        }

        async Task ExpectAllAsync()
        {
            var errors = await Task.WhenAll(ids.Where((_, i) => i % 7 == 0).Select(id =>
                Assert.ThrowsAsync<DaybookException>(() => busy.Book.SendAsync(new Open($"{id}", 1), id).AsTask())));
            Assert.All(errors, error => Assert.Equal(ErrorCode.CommandIdReused, error.Code));
        }
    }

    private static CommandId[] IdsFrom(int first, int count) =>
        [.. Enumerable.Range(first, count).Select(number => CommandId.From("test", $"{number}"))];

    private static (CommandId[] Ids, CommonFilter? Filter) Write(CommonFilters filters, int count)
    {
        var writer = new CommonFilterWriter(filters);
        var ids = Enumerable.Range(0, count).Select(_ => new CommandId(Guid.NewGuid())).ToArray();
        Array.ForEach(ids, writer.Add);
        return (ids, writer.End()?.Single());
    }
}
