using Daybook.Core.Log;
using Daybook.Core.Tests.Tenants;
using Daybook.Memory;

namespace Daybook.Core.Tests.Groups;

/// <summary>Books with placement groups.</summary>
public sealed class GroupedBookTests
{
    private static readonly PlacementRule s_byKey = PlacementRule.ByKeyPrefix(':', "member");
    private static readonly CommandId s_id = CommandId.From("test", "1");

    private readonly MemoryLedgerStore _ledgers = new();

    [Fact]
    public void Commands_of_a_tenant_are_one_record_each_with_its_tags_and_unique_values() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, [.. Enumerable.Range(0, 20).Select(i => new Join($"m{i}", $"{i}@club", $"s{i}"))]);
        await club.ReopenAsync();
        var before = club.Book.Partitions.Sum(partition => partition.Head!.Value.Value);
        await club.AcceptAsync(club.North, [.. Enumerable.Range(1, 19).Select(i => new Give("m0", $"m{i}", 1))]);
        await club.AcceptAsync(club.North, new Join("late", "late@club", "s1"));
        await club.PassAsync(1);

        Assert.Equal(20, club.Book.Partitions.Sum(partition => partition.Head!.Value.Value) - before);
        var events = await club.North.Streams.ReadAllAsync().Select(each => each.Recorded.Position).ToListAsync();
        Assert.Equal((59, 40), (events.Count, events.Distinct().Count()));
        Assert.Single(events.DistinctBy(position => position.Partition));
    }, builder => builder.UsePlacement(PlacementRule.ByTenant()).Configure(options => options.SnapshotEvery = 0));

    [Fact]
    public void Group_is_read_in_commit_order_and_commands_may_cross_groups() => ClubBook.Run(async club =>
    {
        string[] members = ["1", "1:a", "1:b", "10:a", .. Enumerable.Range(2, 8).Select(i => $"{i}:a")];
        foreach (var book in new IDaybook[] { club.Book, club.North })
            await club.AcceptAsync(book, [.. members.Select(member => new Join(member, $"{member}@club", "s"))]);
        await club.AcceptAsync(club.Book, [.. members[3..].Select(member => new Give("1:a", member, 1)), new Give("1:b", "1", 1)]);

        var filter = new EventFilter { Group = "1" };
        string[] expected = ["1", "1:a", "1:b", .. Enumerable.Repeat("1:a", 9)];
        Assert.Equal(expected, (await KeysAsync(club.Book, filter))[..^2]);
        Assert.Equal(expected[..3], await KeysAsync(club.North, filter));
        Assert.Equal([-9], await ClubBook.PointsAsync("1:a", club.Book));

        static async Task<string[]> KeysAsync(IDaybook book, EventFilter filter) =>
            await book.Streams.ReadAllAsync(filter: filter).Select(each => each.Recorded.Stream.Value["member/".Length..]).ToArrayAsync();
    }, builder => builder.UsePlacement(s_byKey));

    [Theory]
    [InlineData("tenant", "1", null, "call ForTenant")]
    [InlineData("prefix :", "1:a", null, "before the first ':'")]
    [InlineData("prefix -", "@tenant:north/1", null, "without the tenant's prefix")]
    [InlineData("prefix : of member", "1", "squad", "does not group the category 'squad'")]
    [InlineData("prefix :", "", null, "It is empty")]
    [InlineData("prefix : of member", "member/17", null, "without 'member/'")]
    [InlineData("prefix :", "note/17", "note", "without 'note/'")]
    [InlineData("prefix :", "17\n", null, "control character")]
    public async Task Filter_that_names_no_group_is_explained(string rule, string group, string? category, string message)
    {
        await using var book = await Builder(new MemoryCoordinator(), PlacementRule.Parse(rule)).OpenAsync();
        var error = await Assert.ThrowsAsync<DaybookException>(
            async () => await book.Streams.ReadAllAsync(filter: new EventFilter { Group = group, Category = category }).CountAsync());
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Group_may_have_a_slash_but_is_not_the_name_of_an_aggregate() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, new Join("eu/17:a", "17@club", "s"));

        Assert.Equal(1, await CountAsync("eu/17"));
        var error = await Assert.ThrowsAsync<DaybookException>(() => CountAsync("member/17"));
        Assert.Contains("the name of a stream", error.Message, StringComparison.Ordinal);

        async Task<int> CountAsync(string group) => await club.Book.Streams.ReadAllAsync(filter: new() { Group = group }).CountAsync();
    }, builder => builder.UsePlacement(PlacementRule.ByKeyPrefix(':')));

    [Theory]
    [InlineData("tenant", null)]
    [InlineData(null, "tenant")]
    [InlineData("tenant", "tenant except acme")]
    public async Task Process_with_another_rule_is_refused(string? created, string? opened)
    {
        var records = new MemoryCoordinator();
        await (await Builder(records, created is null ? null : PlacementRule.Parse(created)).OpenAsync()).DisposeAsync();

        var error = await Assert.ThrowsAsync<DaybookException>(
            async () => await Builder(records, opened is null ? null : PlacementRule.Parse(opened)).OpenAsync());

        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains($"the book was created with '{created ?? "spread"}'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Repair_finds_the_rule_in_the_ledgers()
    {
        await using (var book = await Builder(new MemoryCoordinator(), s_byKey).OpenAsync())
            await book.Streams.AppendAsync(new("member/1:a"), ExpectedVersion.Any, new EventData[] { new("t", default) }, s_id);

        var empty = new MemoryCoordinator();
        Assert.True(await new ManifestRepair(_ledgers, empty, _ => { }).RunAsync(apply: true, default));

        Assert.Equal(s_byKey, await StoredBook.ReadPlacementAsync(empty, default));
    }

    private DaybookBuilder Builder(MemoryCoordinator records, PlacementRule? rule)
    {
        var builder = new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(records));
        return rule is null ? builder : builder.UsePlacement(rule);
    }
}
