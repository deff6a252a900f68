using System.Text;
using Daybook.Memory;

namespace Daybook.Plugins.Tests;

/// <summary>A host restarts with another version of a plugin, which is compiled for the test.</summary>
public sealed class RestartTests : IDisposable
{
    private const string Dynamic =
        "public Tally Apply(ICounted e) => When((dynamic)e); private Tally When(Counted e) => this with { N = N + 1 };";
    private const string Plain = "public Tally Apply(Counted e) => this with { N = N + 1 };";
    private const string NewEvent = """[EventType("closed")] public sealed record Closed : ICounted;""";

    private readonly PluginFolder _folder = new();
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Renamed_reaction_with_a_backlog_is_refused()
    {
        await using (var first = await OpenAsync(Plain, reaction: "mail"))
            await first.Projections.WaitForAsync("reaction:mail", await CountAsync(first));
        await using (var without = await OpenAsync(Plain))
            await CountAsync(without);

        await ExpectRefusalAsync(OpenAsync(Plain, reaction: "post"), "'mail' is gone, 'post' is new");
    }

    [Fact]
    public async Task Change_behind_dynamic_is_refused_in_a_truncated_book_and_a_rollback_or_another_build_is_not()
    {
        await TruncateAsync(Dynamic);
        await (await OpenAsync(Dynamic, "public sealed class Unrelated;")).DisposeAsync();
        var changed = Dynamic.Replace("N + 1", "N + 100", StringComparison.Ordinal);

        var call = (await ExpectRefusalAsync(OpenAsync(changed), "'tally/a' has lost events")).Split('"');

        await (await OpenAsync(changed, configure: book => book.AcceptShape(call[^4], call[^2]))).DisposeAsync();
        await (await OpenAsync(Dynamic)).DisposeAsync();
    }

    [Theory]
    [InlineData(Plain, "public Tally Apply(Closed e) => this with { N = 0 };")]
    [InlineData("public Tally Apply(Counted e) => new(N + 1);",
        "public bool IsClosed { get; init; } public Tally Apply(Closed e) => this with { IsClosed = true };")]
    [InlineData(Dynamic, "private Tally When(Closed e) => this with { N = 0 };")]
    public async Task Method_for_a_new_event_is_admitted_in_a_truncated_book_unless_others_change_too(string fold, string added)
    {
        await TruncateAsync(fold);
        var changed = fold.Replace("N + 1", "N + 2", StringComparison.Ordinal);
        await ExpectRefusalAsync(OpenAsync(changed + added, NewEvent), "has lost events");

        await using var book = await OpenAsync(fold + added, NewEvent);

        Assert.IsType<Outcome.Accepted>(await CountAsync(book));
    }

    private static async Task<Outcome> CountAsync(Book book) =>
        await book.SendAsync("Count", Encoding.UTF8.GetBytes("""{"tally":"a"}"""), new CommandId(Guid.NewGuid()));

    private static async Task<string> ExpectRefusalAsync(Task<Book> opening, string cause)
    {
        var message = (await Assert.ThrowsAsync<DaybookException>(() => opening)).Message;
        Assert.Contains(cause, message, StringComparison.Ordinal);
        return message;
    }

    private async Task TruncateAsync(string fold)
    {
        await using var book = await OpenAsync(fold);
        do
            await Task.WhenAll(Enumerable.Range(0, 500).Select(_ => CountAsync(book)));
        while ((await book.Admin.TruncateAsync(new PartitionId(0), book.Partitions[0].Head!.Value)).Value == 0);
    }

    private async Task<Book> OpenAsync(string fold, string more = "", string? reaction = null, Action<DaybookBuilder>? configure = null)
    {
        _folder.Write("tally", "1.0", $$"""
            using System.Threading; using System.Threading.Tasks; using Daybook.Projections; using Daybook.Reactions;
            namespace Plugin;
            public sealed class Entry : IPlugin
            {
                public void Register(IPluginBuilder book) =>
                    book.AddHandlersFrom<Entry>(){{(reaction is null ? "" : ".AddReaction<Mail>()")}};
            }
            public interface ICounted;
            [EventType("counted")] public sealed record Counted : ICounted;
            public sealed record Count(string Tally);
            public sealed record Tally(int N) { public static Tally Create(Counted e) => new(1); {{fold}} }
            public static class Handlers { public static Decision Handle(Count c, Tally? tally) => Decision.Emit(new Counted()); }
            {{more}}
            """ + (reaction is null ? "" : $$"""
            [Reaction("{{reaction}}")] public sealed class Mail : IReaction
            {
                public bool Concerns(ProjectedEvent e) => true;
                public ValueTask ReactAsync(ReactionContext context, CancellationToken token) => default;
            }
            """));
        var builder = new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records)).AddPlugins(_folder.Root)
            .Configure(o => (o.Partitions, o.CommandWindow, o.RecoveryPointEvery, o.LedgerBytes) = (1, 1000, 1000, 1 << 20));
        configure?.Invoke(builder);
        return await builder.OpenAsync();
    }
}
