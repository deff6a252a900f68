using System.Threading.Channels;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Testing.Time;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Checks;

public sealed class OpeningChecksTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromHours(1);

    private readonly ManualTime _time = new();

    [Fact]
    public async Task Refusal_after_a_transient_failure_still_fails_the_start()
    {
        var check = new ScriptedCheck { FirstFailure = ErrorCode.Unavailable, Refuses = true };
        await using var running = await StartAsync(check);
        var waiting = running.Checks.WaitAsync(s_limit);

        await check.Runs.ReadAsync();
        while (!waiting.IsCompleted && await _time.NextTimerAsync() == s_limit)
            await Task.Yield(); // until the pause before the retry has begun
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Same(await Assert.ThrowsAsync<DaybookException>(() => waiting), check.Refusal);
    }

    [Fact]
    public async Task Start_does_not_wait_for_the_retry_of_a_permanent_failure()
    {
        var check = new ScriptedCheck { FirstFailure = ErrorCode.Corrupted };
        await using var running = await StartAsync(check);

        await running.Checks.WaitAsync(s_limit);

        Assert.Equal(1, check.Runs.Count);
    }

    [Fact]
    public async Task Changed_model_is_checked_although_no_time_passes()
    {
        var check = new ScriptedCheck();
        await using var running = await StartAsync(check);
        await running.Checks.WaitAsync(s_limit);
        Assert.Equal(0, await check.Runs.ReadAsync());

        running.Book.Adopt(ModelFactory.Build([])); // the input of the check stays the same
        running.Book.Adopt(ModelFactory.Build([model => model.AddHandlers(typeof(WalletHandlers))]));

        Assert.Equal(running.Book.Model.Commands.Count(), await check.Runs.ReadAsync());
    }

    private async Task<Running> StartAsync(ScriptedCheck check)
    {
        var book = check.Book = await new DaybookBuilder().UseMemory().OpenAsync();
        book.Client.Models.MayChange = true;
        var checks = new OpeningChecks([check], book.Checked with { Time = _time }, NullLogger.Instance, book.Closing)
        {
            WrongKeyStore = () => check.Refusal,
        };
        checks.Start(book.Jobs, _ => Task.CompletedTask);
        return new(book, checks);
    }

    private sealed record Running(Book Book, OpeningChecks Checks) : IAsyncDisposable
    {
        public async ValueTask DisposeAsync()
        {
            await Book.DisposeAsync();
            await Checks.DisposeAsync();
        }
    }

    private sealed class ScriptedCheck : IOpeningCheck
    {
        private readonly Channel<int> _runs = Channel.CreateUnbounded<int>();
        private int _attempts;

        public Book Book { get; set; } = null!;

        public ErrorCode? FirstFailure { get; init; }

        public bool Refuses { get; init; }

        public DaybookException? Refusal { get; private set; }

        /// <summary>For each run, how many commands the model had.</summary>
        public ChannelReader<int> Runs => _runs.Reader;

        public string? InputOf(BookModel model) => model.Commands.Any() ? "commands" : null;

        public Task<bool> RunAsync(CancellationToken cancellationToken)
        {
            _runs.Writer.TryWrite(Book.Model.Commands.Count());
            if (++_attempts == 1 && FirstFailure is { } code)
                throw new DaybookException(code, "The store has failed.");
            Refusal = Refuses ? new DaybookException(ErrorCode.InvalidArgument, "Refused.") : null;
            return Task.FromResult(true);
        }
    }
}
