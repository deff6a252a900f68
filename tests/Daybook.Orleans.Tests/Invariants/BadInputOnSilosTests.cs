using Daybook.Orleans.Silo;
using Daybook.Orleans.Tests.Silos;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Invariants;

/// <summary>What a client sends to silos in error, and handlers that fail there.</summary>
public sealed class BadInputOnSilosTests(ITestOutputHelper output) : TwoSilos(output)
{
    private static readonly ManualResetEventSlim s_end = new();

    [Fact]
    public async Task J7_handler_that_throws_or_hangs_fails_its_command_alone()
    {
        Assert.Equal(ErrorCode.HandlerFailed, await RefusalOfAsync(new Break(First[0], Hangs: false)));
        Assert.Equal(ErrorCode.HandlerFailed, await RefusalOfAsync(new Break(First[0], Hangs: true)));
        s_end.Set();
        Assert.IsType<Outcome.Accepted>(await Book.SettleAsync(new Pay(First[0], Second[0], 1), CommandId.From("pay", "1")));
    }

    [Fact]
    public async Task J10_bad_input_of_a_client_is_refused_and_nothing_is_written()
    {
        Assert.Equal(ErrorCode.InvalidArgument, await RefusalOfAsync(new Pay(First[0], First[0], 1)));
        Assert.Equal(ErrorCode.InvalidArgument, await RefusalOfAsync(new Fill("", 1)));
        Assert.Equal(ErrorCode.UnknownType, await RefusalOfAsync("a text"));
        Assert.Equal(1, (await Patience.TryAsync(() => Book.ReadAsync<Purse>(First[0]))).Version.Value);
    }

    protected override void Configure(DaybookBuilder book)
    {
        base.Configure(book);
        book.AddHandlers(typeof(BadHandlers)).Configure(options => options.HandlerTimeout = TimeSpan.FromMilliseconds(500));
    }

    private async Task<ErrorCode> RefusalOfAsync<TCommand>(TCommand command)
        where TCommand : notnull => (await Assert.ThrowsAsync<DaybookException>(
            async () => await Book.SendAsync(command, CommandId.From("bad", $"{command}")))).Code;

    private sealed record Break(string Purse, bool Hangs);

    private static class BadHandlers
    {
        public static Decision Handle(Break c, Purse? purse)
        {
            if (c.Hangs)
                s_end.Wait();
            throw new InvalidOperationException("It breaks.");
        }
    }
}
