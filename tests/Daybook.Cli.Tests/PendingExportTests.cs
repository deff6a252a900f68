using Daybook.Embedded;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Testing;

namespace Daybook.Cli.Tests;

public sealed class PendingExportTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("parked", "'parking' has unhandled events")]
    [InlineData("letter", "'lettering' has dead letters (1)")]
    [InlineData("timer", "timers have failed")]
    [InlineData("none", null)]
    public async Task Whole_export_is_refused_while_work_is_pending_unless_it_is_told_to_drop_it(string trouble, string? finding)
    {
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).AddHandlers(typeof(Handlers)).AddTimers()
            .AddReaction<Parking>().AddReaction<Lettering>().Configure(o => o.Partitions = 1).OpenAsync())
        {
            await book.SendAsync(new Begin("a", trouble), new CommandId(Guid.NewGuid()));
            if (trouble is "parked" or "timer")
                await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.ParkedAt is not null), "it has parked");
            else
                await book.WaitUntilSettledAsync();
        }
        string[] export = ["export", "--book", _folder["book"], "--to", _folder["lines"]];

        var (code, output) = await InProcessTool.ToolAsync(export);

        Assert.Equal((finding is null, finding is null), (code == 0, File.Exists(_folder["lines"])));
        Assert.Contains(finding ?? "Wrote", output, StringComparison.Ordinal);
        Assert.Equal(0, (await InProcessTool.ToolAsync([.. export, "--drop-pending"])).Code);
        Assert.Equal(0, (await InProcessTool.ToolAsync([.. export, "--stream", "chore/"])).Code);
    }

    [EventType("chore.begun")]
    public sealed record Begun(string Trouble);

    public sealed record Chore(string Trouble)
    {
        public static Chore Create(Begun e) => new(e.Trouble);
    }

    public sealed record Begin(string Chore, string Trouble);

    public sealed record Fail(string Chore);

    public static class Handlers
    {
        public static Decision Handle(Begin c, Chore? chore, CommandContext context) => c.Trouble == "timer"
            ? Decision.Emit(new Begun(c.Trouble)).Schedule(new Fail(c.Chore), context.Time, "fail")
            : Decision.Emit(new Begun(c.Trouble));

        public static Decision Handle(Fail c, Chore chore) => throw new InvalidOperationException("It always fails.");
    }

    [Reaction("parking")]
    private sealed class Parking : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Begun { Trouble: "parked" };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new FormatException();
    }

    [Reaction("lettering")]
    private sealed class Lettering : IReaction
    {
        public RetryPolicy Retry => new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Begun { Trouble: "letter" };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => throw new FormatException();
    }
}
