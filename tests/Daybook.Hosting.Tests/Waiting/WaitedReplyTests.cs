using System.Text.Json;
using Daybook.Hosting.Tests.Settling;
using static Daybook.Hosting.Tests.Waiting.Laps;

namespace Daybook.Hosting.Tests.Waiting;

public sealed class WaitedReplyTests
{
    private static readonly CommandOptions s_atOnce = new() { WaitFor = [] };

    [Theory, InlineData(false), InlineData(true)]
    public async Task Reply_comes_when_both_sides_show_and_names_a_parked_projection(bool hasTenant)
    {
        await using var whole = await Builder().OpenAsync();
        var tenant = whole.ForTenant("acme");
        var (book, laps) = hasTenant ? ((IDaybook)tenant, tenant.ReadModel<Lap>()) : (whole, whole.ReadModel<Lap>());
        for (var sent = 1; sent <= 100; sent++)
        {
            Assert.Null(await BehindAsync(book, 0));
            Assert.Equal((sent, sent), await CountsAsync(laps));
        }
        Assert.Equal(["laps"], await BehindAsync(book, Parks));
    }

    [Fact]
    public async Task Retry_waits_too_and_equals_the_first_outcome()
    {
        await using var book = await Builder().OpenAsync();
        var (pass, id) = (Across with { Left = Parks }, NewId());
        var first = (Outcome.Accepted)await book.SendAsync(pass, id, s_atOnce);
        var again = (Outcome.Accepted)await book.SendAsync(pass, id);
        var body = JsonSerializer.SerializeToUtf8Bytes(pass, JsonSerializerOptions.Web);
        var byName = (Outcome.Accepted)await book.SendAsync("Pass", body, id);

        Assert.Null(first.Behind);
        Assert.Equal(["laps"], again.Behind);
        Assert.Equal(["laps"], byName.Behind);
        Assert.Equal(first, again);
    }

    [Fact]
    public async Task List_of_a_call_replaces_the_default()
    {
        await using var book = await Builder().AddProjection<CountBatons, Batons>().OpenAsync();
        Assert.Null(await BehindAsync(book, Parks, new() { WaitFor = ["batons"] }));
        Assert.Equal(1, (await book.ReadModel<Batons>().GetAsync("all"))?.Count);
        Assert.Equal(["laps"], await BehindAsync(book, 0, new() { WaitFor = ["batons", "laps"] }));
    }

    [Fact]
    public async Task Late_projection_is_reported_after_the_timeout_and_logged_once()
    {
        await using var host = await TestHost.StartAsync(book =>
            AddTo(book.UseMemory()).ConfigureProjections(options => options with { ReplyTimeout = TimeSpan.FromMilliseconds(20) }));
        Assert.Equal(["laps"], await BehindAsync(host.Book, Stalls).WaitAsync(Wait.Limit));
        Assert.Equal(["laps"], await BehindAsync(host.Book, 0).WaitAsync(Wait.Limit));
        Assert.Single(host.Log.Lines, line => line.Contains("'laps' as behind", StringComparison.Ordinal));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Wait_holds_no_lock_and_ends_as_accepted_when_it_is_cancelled_or_the_book_closes(bool closes)
    {
        await using var book = await Builder().ConfigureProjections(o => o with { ReplyTimeout = TimeSpan.FromHours(1) }).OpenAsync();
        using var cancel = new CancellationTokenSource();
        var id = NewId();
        var waiting = book.SendAsync(Across with { Left = Stalls }, id, null, cancel.Token).AsTask();
        await Wait.UntilAsync(async () => await book.OutcomeOfAsync(id) is Outcome.Accepted, "the command is accepted");
        Assert.Null(await BehindAsync(book, 0, s_atOnce).WaitAsync(Wait.Limit));
        Assert.False(waiting.IsCompleted);

        await (closes ? book.DisposeAsync().AsTask() : cancel.CancelAsync());
        Assert.Equal(["laps"], Assert.IsType<Outcome.Accepted>(await waiting.WaitAsync(Wait.Limit)).Behind);
    }

    [Theory, InlineData("lapse"), InlineData(""), InlineData("reaction:timers")]
    public async Task Name_of_no_projection_fails_before_the_command_is_sent(string name)
    {
        await using var book = await Builder().AddTimers().OpenAsync();
        var error = await Assert.ThrowsAsync<DaybookException>(() => BehindAsync(book, 0, new() { WaitFor = [name] }));
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Null((await book.ReadAsync<Runner>(Across.From)).State);
    }

    [Fact]
    public async Task Append_waits_only_if_it_asks_to()
    {
        await using var book = await Builder().OpenAsync();
        EventData[] events = [new("relay.took", JsonSerializer.SerializeToUtf8Bytes(new Took(Parks), JsonSerializerOptions.Web))];
        Assert.Null((await AppendAsync(null)).Behind);
        Assert.Equal(["laps"], (await AppendAsync(new() { WaitFor = ["laps"] })).Behind);

        async Task<Outcome.Accepted> AppendAsync(CommandOptions? options) => (Outcome.Accepted)await book.ForTenant("acme").Streams
            .AppendAsync(StreamId.For("runner", "1"), ExpectedVersion.Any, events, NewId(), options);
    }

    [Fact]
    public async Task Wait_for_an_outcome_covers_the_side_that_its_position_misses()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(RelayHandlers))
            .AddProjection<LapsByPartition, Lap>().OpenAsync();
        using var limit = new CancellationTokenSource(Wait.Limit);
        var accepted = (Outcome.Accepted)await book.SendAsync(Across with { Left = Parks }, NewId(), s_atOnce);

        await book.Projections.WaitForAsync("laps", accepted.Position, limit.Token);
        await WaitAsync(new Outcome.Rejected(NewId(), "no", null));
        Assert.Equal(ErrorCode.PoisonEvent, (await Assert.ThrowsAsync<DaybookException>(() => WaitAsync(accepted))).Code);
        Assert.Equal(ErrorCode.InvalidArgument,
            (await Assert.ThrowsAsync<DaybookException>(() => WaitAsync(new Outcome.InDoubt(NewId(), "lost")))).Code);

        Task WaitAsync(Outcome outcome) => book.Projections.WaitForAsync("laps", outcome, limit.Token).AsTask();
    }

    private static DaybookBuilder Builder() => AddTo(new DaybookBuilder().UseMemory());
}
