using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Testing;
using Daybook.Testing.Time;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Hosting.Tests.Settling;

[Slow]
public sealed class SettlingTests : IAsyncLifetime
{
    private static readonly TimeSpan s_short = TimeSpan.FromMilliseconds(500);

    private readonly TemporaryFolder _folder = new();
    private readonly Track _track = new();
    private IHost _host = null!;

    private IDaybook Book => _host.Services.GetRequiredService<IDaybook>();

    [Theory]
    [InlineData(false, false), InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public async Task Chain_of_reactions_across_partitions_is_followed_to_its_end(bool isInFolder, bool stopsClock)
    {
        await StartAsync(stopsClock ? new ManualTime() : TimeProvider.System, isInFolder);
        await Book.WaitUntilSettledAsync(Wait.Limit);
        for (var round = 1; round <= 3; round++)
        {
            await SendAsync(Book, new Pass(round * 100, (round * 100) + 1, Left: 9));

            Assert.Equal(round * 10, await SettledLegsAsync());
            Assert.Equal(new Batons(round * 10), await _host.Services.GetRequiredService<IReadModel<Batons>>().GetAsync("all"));
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Timer_is_waited_for_once_it_is_due_with_the_reactions_to_its_command(bool isInFolder)
    {
        var time = new ManualTime();
        await StartAsync(time, isInFolder);
        await SendAsync(Book, new Rest(1, Minutes: 0));
        await SendAsync(Book, new Rest(10, Minutes: 1));
        Assert.Equal(3, await SettledLegsAsync());

        time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(6, await SettledLegsAsync());
    }

    [Fact]
    public async Task View_of_a_tenant_settles_too()
    {
        await StartAsync(TimeProvider.System);
        var north = Book.ForTenant("north");
        await SendAsync(north, new Pass(0, 1, Left: 4));

        await north.WaitUntilSettledAsync(Wait.Limit);

        Assert.Equal(new Legs(5), await north.ReadModel<Legs>().GetAsync("all"));
    }

    [Fact]
    public async Task Parked_reaction_is_named_with_its_error_and_settles_after_a_retry()
    {
        await StartAsync(TimeProvider.System);
        _track.Trouble = new InvalidOperationException("dropped the baton");
        await SendAsync(Book, new Pass(0, 1, Left: 1));

        await ExpectParkedAsync("running", "runner/1", "dropped the baton");

        _track.Trouble = null;
        var projections = _host.Services.GetRequiredService<IProjections>();
        projections.Retry("reaction:running", projections.Status.Single(status => status.State == ProjectionState.Parked).Partition);
        Assert.Equal(2, await SettledLegsAsync());
    }

    [Fact]
    public async Task Parked_projection_is_reported_while_a_reaction_keeps_retrying()
    {
        await StartAsync(TimeProvider.System);
        _track.Trouble = new TimeoutException("the track is wet");
        await SendAsync(Book, new Pass(0, 1, Left: 1));
        await SendAsync(Book, new Pass(0, 1, Left: -1));

        await ExpectParkedAsync("legs", "false start");
    }

    [Fact]
    public async Task Failed_command_of_a_timer_is_reported()
    {
        await StartAsync(TimeProvider.System);
        await SendAsync(Book, new Rest(1, Minutes: 0, Fails: true));

        await ExpectParkedAsync("failed_timers", "fast asleep");
    }

    [Fact]
    public async Task Reaction_that_keeps_retrying_ends_the_wait_with_its_last_error()
    {
        await StartAsync(new ManualTime());
        _track.Trouble = new TimeoutException("the track is wet");
        await SendAsync(Book, new Pass(0, 1, Left: 1));

        await Wait.UntilAsync(async () => (await Assert.ThrowsAsync<TimeoutException>(() => Book.WaitUntilSettledAsync(s_short)))
            .Message.Contains("the track is wet", StringComparison.Ordinal), "the timeout named the error");
    }

    [Fact]
    public async Task Endless_chain_times_out_and_can_be_cancelled()
    {
        await StartAsync(TimeProvider.System);
        await SendAsync(Book, new Pass(0, 1, int.MaxValue));

        await Assert.ThrowsAsync<TimeoutException>(() => Book.WaitUntilSettledAsync(s_short));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => Book.WaitUntilSettledAsync(null, new CancellationToken(true)));
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        _folder.Dispose();
    }

    private static async Task SendAsync(IDaybook book, object command) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, new CommandId(Guid.NewGuid())));

    private async Task<int?> SettledLegsAsync()
    {
        await Book.WaitUntilSettledAsync();
        return (await _host.Services.GetRequiredService<IReadModel<Legs>>().GetAsync("all"))?.Count;
    }

    private async Task ExpectParkedAsync(params string[] texts)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(() => Book.WaitUntilSettledAsync(Wait.Limit));
        Assert.Equal(ErrorCode.PoisonEvent, error.Code);
        Assert.All(texts, text => Assert.Contains(text, error.Message, StringComparison.Ordinal));
    }

    private async Task StartAsync(TimeProvider time, bool isInFolder = false)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(time).AddSingleton(_track);
        builder.AddDaybook(book => (isInFolder ? book.UseEmbedded(_folder["data"]) : book.UseMemory()).AddHandlers(typeof(RelayHandlers))
            .AddTimers().AddProjection<CountLegs, Legs>().AddProjection<CountBatons, Batons>().AddReaction<Running>()
            .Configure(options => options.Partitions = 4));
        _host = builder.Build();
        await _host.StartAsync();
        await _host.Services.GetRequiredService<IBookStatus>().ReadyAsync();
    }
}
