using System.Text;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Servers;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>The first start on a book of an earlier release lists the types that behave differently, until they are marked.</summary>
public sealed class RuleReportTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Fact]
    public async Task New_book_needs_no_mark_at_any_start()
    {
        await WriteAsync();

        await using var book = await Builder<Unmarked.Cart, Unmarked.Sums>(typeof(Unmarked.Checked)).OpenAsync();

        Assert.Equal("""{"edition":1}""", await RecordAsync());
    }

    [Fact]
    public async Task Earlier_book_is_refused_with_all_changes_in_one_error()
    {
        await WriteAsEarlierReleaseAsync();

        var error = await RefusalAsync(Builder<Unmarked.Cart, Unmarked.Sums>(typeof(Unmarked.Checked)));

        Assert.All(
            ["Id is set", "Version is set", "ignores keep their values", "Checked.Validate can now reject", "Sums': its stored build",
                "<DaybookEdition>1</DaybookEdition>", "Daybook.Core.Tests,"],
            text => Assert.Contains(text, error.Message, StringComparison.Ordinal));
        Assert.Null(await RecordAsync());
    }

    [Fact]
    public async Task Refusal_lists_only_the_types_without_the_mark()
    {
        await WriteAsEarlierReleaseAsync();

        var error = await RefusalAsync(Builder<Marked.Cart, Unmarked.Sums>(typeof(Marked.Checked)));

        Assert.StartsWith("- Projection", Assert.Single(error.Message.Split('\n'), line => line[0] == '-'), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Marked_changes_are_logged_once_and_the_mark_can_then_go()
    {
        using var log = new LogLines();
        await WriteAsEarlierReleaseAsync();

        await (await Builder<Marked.Cart, Marked.Sums>(typeof(Marked.Checked)).OpenAsync(logging: log)).DisposeAsync();
        await using var book = await Builder<Unmarked.Cart, Unmarked.Sums>(typeof(Unmarked.Checked)).OpenAsync(logging: log);

        Assert.Contains("Checked.Validate", Assert.Single(log.Lines, line => line.Contains("edition 1", StringComparison.Ordinal)),
            StringComparison.Ordinal);
        Assert.Equal("""{"edition":1,"keptOrders":["sums/1"]}""", await RecordAsync());
    }

    [Fact]
    public async Task Earlier_book_without_a_changed_type_needs_no_mark()
    {
        await using (var first = await Stores().AddHandlers(typeof(CellHandlers<string>)).AddTimers().OpenAsync())
            await first.Send(new Add<string>("a", 1));
        await ForgetAsync();

        await using var book = await Stores().AddHandlers(typeof(CellHandlers<string>)).AddTimers().OpenAsync();

        Assert.Equal("""{"edition":1,"keptOrders":[]}""", await RecordAsync());
    }

    [Fact]
    public async Task Process_without_a_model_acknowledges_nothing()
    {
        await WriteAsEarlierReleaseAsync();

        await (await Stores().OpenAsync()).DisposeAsync();

        await RefusalAsync(Builder<Unmarked.Cart, Unmarked.Sums>(typeof(Unmarked.Checked)));
    }

    [Theory, InlineData(typeof(Exempt), 0), InlineData(typeof(Future), 2)]
    public async Task Other_edition_is_refused_even_for_a_new_book(Type handlers, int edition)
    {
        var error = await RefusalAsync(Stores().AddHandlers(handlers));

        Assert.Contains($"{handlers.Name}' (edition {edition})", error.Message, StringComparison.Ordinal);
    }

    private static async Task<DaybookException> RefusalAsync(DaybookBuilder builder)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await builder.OpenAsync());
        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        return error;
    }

    private async Task WriteAsync()
    {
        await using var book = await Builder<Unmarked.Cart, Unmarked.Sums>(typeof(Unmarked.Checked)).OpenAsync();
        await book.Send(new Start(7));
    }

    private async Task WriteAsEarlierReleaseAsync()
    {
        await WriteAsync();
        await ForgetAsync();
    }

    private async Task ForgetAsync() => await _records.DeleteAsync(BookKeys.Rules, (await _records.ReadAsync(BookKeys.Rules))!.Version);

    private async Task<string?> RecordAsync() =>
        await _records.ReadAsync(BookKeys.Rules) is { } record ? Encoding.UTF8.GetString(record.Value.Span) : null;

    private DaybookBuilder Stores() => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records));

    private DaybookBuilder Builder<TCart, TSums>(Type validated)
        where TCart : class
        where TSums : Unmarked.Sums =>
        Stores().AddHandlers(typeof(Handlers<TCart>)).AddHandlers(validated).AddProjection<TSums, Sum>();

    private sealed record Sum(int Value);

    private sealed record Touch(int Cart);

    private abstract class Stamped
    {
        public int Id { get; set; }

        public int Version { get; set; }

        [JsonIgnore]
        public int Last { get; set; }

        public void Apply(Started e) => Last = 0;

        public void Apply(Designs.Carts.Added e) => Last = e.Count;
    }

    private static class Unmarked
    {
        public sealed class Cart : Stamped;

        public static class Checked
        {
            public static Decision Validate(Touch c) => Decision.Nothing;

            public static Decision Handle(Touch c, [KeyedBy("Cart")] Cell? cell) => Decision.Nothing;
        }

        [Projection("sums")]
        public class Sums : IDocumentProjection<Sum>
        {
            public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

            public Sum Apply(string key, Sum? document, ProjectedEvent projected) => new((document?.Value ?? 0) + 1);
        }
    }

    [DaybookEdition(1)]
    private static class Marked
    {
        public sealed class Cart : Stamped;

        public static class Checked
        {
            public static Decision Validate(Touch c) => Decision.Nothing;

            public static Decision Handle(Touch c, [KeyedBy("Cart")] Cell? cell) => Decision.Nothing;
        }

        [Projection("sums")]
        public sealed class Sums : Unmarked.Sums;
    }

    [DaybookEdition(0)]
    private static class Exempt
    {
        public static Decision Handle(Touch c, [KeyedBy("Cart")] Cell? cell) => Decision.Nothing;
    }

    [DaybookEdition(2)]
    private static class Future
    {
        public static Decision Handle(Touch c, [KeyedBy("Cart")] Cell? cell) => Decision.Nothing;
    }
}
