using Daybook.Embedded.Tests.Truncation;
using Daybook.Tiering.Tests.Timers;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>A new placement rule is compared with the streams before the book is copied.</summary>
public sealed class UnmatchedRuleTests : IAsyncLifetime
{
    private readonly Drips _drips = new();

    public async Task InitializeAsync()
    {
        await _drips.OpenAsync(() => _drips.Place());
        await _drips.SendAsync(new Fill("17:a", 1));
        await _drips.Book.ForTenant("north-1").SendAsync(new Fill("17", 1), CommandId.From("fill", "1"));
        await _drips.Book.Streams.AppendAsync(
            new("note/17_a"), ExpectedVersion.Any, new EventData[] { new("t", default) }, CommandId.From("note", "1"));
    }

    public Task DisposeAsync() => _drips.DisposeAsync().AsTask();

    [Theory]
    [InlineData("prefix : of jar,Note", "category 'Note'; the book has 'jar', 'note'.")]
    [InlineData("prefix #", "contains the separator '#'")]
    [InlineData("prefix _ of jar", "contains the separator '_'")]
    [InlineData("prefix -", "contains the separator '-'")] // only the tenant's name has it
    [InlineData("tenant except north-1,south; prefix :", "no streams of the tenant 'south'. Nothing")]
    public async Task Rule_that_misses_the_streams_is_refused_before_the_target_is_opened(string rule, string message)
    {
        var target = new DaybookBuilder().UseLedgers(_ => throw new InvalidOperationException("opened"))
            .UseCoordinator(_ => throw new InvalidOperationException("opened")).UsePlacement(PlacementRule.Parse(rule));

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await _drips.Book.RepartitionAsync(target, 2));

        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        await _drips.SendAsync(new Fill("17:a", 1));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rule_that_matches_is_accepted_even_if_the_events_are_gone(bool isTruncated)
    {
        if (isTruncated)
            await _drips.TruncateAsync();

        await MoveAsync(() => _drips.Place("new").UsePlacement(PlacementRule.Parse("tenant except north-1; prefix : of jar,note")), 2);
    }

    [Fact]
    public async Task Streams_that_are_still_to_come_must_be_allowed_only_once()
    {
        var rule = PlacementRule.ByKeyPrefix('#', "jar", "later");

        await MoveAsync(() => _drips.Place("new").UsePlacement(rule, allowUnmatched: true), 2);
        await MoveAsync(() => _drips.Place("wider", 3).UsePlacement(rule.And(PlacementRule.ByTenant())), 3);
    }

    private async Task MoveAsync(Func<DaybookBuilder> target, int partitions)
    {
        await _drips.Book.RepartitionAsync(target(), partitions);
        await _drips.OpenAsync(target);
        Assert.Equal(1, await _drips.AmountOfAsync("17:a"));
    }
}
