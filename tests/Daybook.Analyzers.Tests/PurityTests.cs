using Daybook.Analyzers.Purity;

namespace Daybook.Analyzers.Tests;

public sealed class PurityTests
{
    [Theory]
    [InlineData("DAYBOOK001: DateTimeOffset.UtcNow", "new Opened(Guid.Empty, DateTimeOffset.UtcNow)")]
    [InlineData("DAYBOOK001: DateTime.Now", "new Opened(Guid.Empty, DateTime.Now)")]
    [InlineData("DAYBOOK001: TimeProvider.System.GetUtcNow()", "new Opened(Guid.Empty, TimeProvider.System.GetUtcNow())")]
    [InlineData("DAYBOOK002: Guid.NewGuid()", "new Opened(Guid.NewGuid(), c.At)")]
    [InlineData("DAYBOOK002: Random.Shared", "new Opened(Guid.Empty, c.At.AddDays(Random.Shared.Next()))")]
    [InlineData("DAYBOOK002: new Random()", "new Opened(Guid.Empty, c.At.AddDays(new Random().Next()))")]
    [InlineData("DAYBOOK002: c.Account.GetHashCode()", "new Opened(Guid.Empty, c.At.AddDays(c.Account.GetHashCode()))")]
    [InlineData("DAYBOOK002: Guid.NewGuid", "new Opened(new Lazy<Guid>(Guid.NewGuid).Value, c.At)")]
    [InlineData("DAYBOOK003: Environment.MachineName", "new Opened(Guid.Parse(Environment.MachineName), c.At)")]
    [InlineData("DAYBOOK003: System.IO.File.ReadAllText(c.Account)", "new Opened(Guid.Parse(System.IO.File.ReadAllText(c.Account)), c.At)")]
    [InlineData("DAYBOOK003: new System.IO.FileInfo(c.Account).Length",
        "new Opened(Guid.Empty, c.At.AddDays(new System.IO.FileInfo(c.Account).Length))")]
    [InlineData("DAYBOOK003: System.Threading.Tasks.Task.Run(() => c.At)",
        "new Opened(Guid.Empty, System.Threading.Tasks.Task.Run(() => c.At).Result)")]
    [InlineData("DAYBOOK004: s_days", "new Opened(Guid.Empty, c.At.AddDays(s_days))")]
    [InlineData("DAYBOOK004: Days", "new Opened(Guid.Empty, c.At.AddDays(Days))")]
    [InlineData("DAYBOOK004: s_seen", "new Opened(Guid.Empty, s_seen.Add(c.Account) ? c.At : default)")]
    public async Task Impure_handler_is_found(string finding, string emitted) =>
        Assert.Equal([finding], await Code.Of(Handler(emitted)).FindingsAsync());

    [Theory]
    [InlineData("new Opened(context.CommandId.Value, context.Time)")]
    [InlineData("new Opened(Guid.Parse(c.Account), DateTimeOffset.ParseExact(c.Account, \"O\", null))")]
    [InlineData("new Opened(Guid.Empty, c.At.AddDays(new Random(c.Account.Length).Next()))")]
    [InlineData("new Opened(Guid.Empty, c.At.AddDays(s_rates[c.Account]))")]
    [InlineData("new Opened(Guid.Empty, s_seen.Contains(c.Account) ? c.At : DateTimeOffset.MinValue)")]
    [InlineData("new Opened(Guid.Parse(nameof(DateTimeOffset.UtcNow) + Environment.NewLine), c.At)")]
    [InlineData("new Opened(Guid.Empty, new List<DateTimeOffset> { c.At }.Max())")]
    [InlineData("new Opened(Guid.Parse(System.IO.Path.GetFileName(c.Account)), c.At)")]
    public async Task Pure_handler_is_left_alone(string emitted) => Assert.Empty(await Code.Of(Handler(emitted)).FindingsAsync());

    [Fact]
    public async Task Impure_fold_is_found_and_gets_no_context()
    {
        var code = Code.Of("""
            using System;
            using Daybook;
            [EventType("bank.opened.v1")] public sealed record Opened;
            public sealed record Account(DateTimeOffset At)
            {
                public static Account Create(Opened e) => new(DateTimeOffset.UtcNow);
            }
            """);
        Assert.Equal("'DateTimeOffset.UtcNow' reads the clock in the fold 'Account.Create(Opened)'; have the handler put the value into " +
            "the event",
            Assert.Single(await code.MessagesAsync("DAYBOOK001")));
        Assert.Null(await code.FixedAsync());
    }

    [Theory]
    [InlineData("public void Apply(Noted e) => Text = $\"{DateTime.UtcNow}\";", "DAYBOOK001: DateTime.UtcNow")]
    [InlineData("public void Apply(Noted e, EventContext context) => Text = $\"{Guid.NewGuid()}\";", "DAYBOOK002: Guid.NewGuid()")]
    [InlineData("public void Apply(Noted e) => Text = Environment.MachineName;", "DAYBOOK003: Environment.MachineName")]
    [InlineData("static readonly Note s_last = new(); public void Apply(Noted e) => s_last.Text = Text;", "DAYBOOK004: s_last")]
    [InlineData("public void Apply(Noted e) => Text = Next(); static string Next() => $\"{Guid.NewGuid()}\";",
        "DAYBOOK005: Guid.NewGuid()")]
    [InlineData("public Guid Token { get; } = Guid.NewGuid(); public void Apply(Noted e) { }", "DAYBOOK005: Guid.NewGuid()")]
    [InlineData("public Guid Id { get; set; } = Guid.NewGuid(); public void Apply(Noted e) { }", null)]
    [InlineData("public DateTime At { get; set; } = DateTime.UtcNow; public void Apply(Noted e) => At = e.At;", null)]
    [InlineData("public void Apply(Noted e) => Console.WriteLine((DateTimeOffset)e.At);", null)]
    public async Task Impure_fold_fails_the_build_unless_it_may_be_harmless(string members, string? error) => Assert.Equal(
        error is null ? [] : [error],
        await Code.Of($$"""
            using System;
            using Daybook;
            [EventType("noted")] public sealed record Noted(DateTime At);
            public sealed class Note
            {
                public string Text { get; set; } = "";
                public static Note Create(Noted e) => new();
                {{members}}
            }
            """).ErrorsAsync());

    [Fact]
    public async Task Impure_handler_does_not_fail_the_build() =>
        Assert.Empty(await Code.Of(Handler("new Opened(Guid.NewGuid(), c.At)")).ErrorsAsync());

    [Fact]
    public async Task Other_code_may_read_the_clock() => Assert.Empty(await Code.Of(Code.Accounts + """
        public sealed class Clock
        {
            public static Clock Create(Open open) => new();
            public DateTimeOffset Apply(Open open) => DateTimeOffset.UtcNow;
            public DateTimeOffset Handle(Open open) => DateTimeOffset.UtcNow;
            public static Open Ask() => new("alice", DateTimeOffset.UtcNow);
        }
        """).FindingsAsync());

    [Fact]
    public async Task What_a_handler_reaches_is_found_where_it_stands()
    {
        var code = Code.Of(Code.Accounts + """
            public sealed record Loan(DateTimeOffset Until)
            {
                public bool IsOver => Until < DateTimeOffset.UtcNow;
                public bool IsLong => Until > new DateTimeOffset(DateTime.Today);
            }

            public static class Handlers
            {
                public static Decision Handle(Open c, Account? account) => IsLate(new Loan(c.At)) ? Decision.Nothing : Decision.Reject("late");
                private static bool IsLate(Loan loan) => loan.IsOver;
            }
            """);
        Assert.Equal(["DAYBOOK005: DateTimeOffset.UtcNow"], await code.FindingsAsync());
        Assert.Equal("'DateTimeOffset.UtcNow' is not pure, and the handler of 'Open' reaches it through 'Loan.IsOver'; take " +
            "CommandContext.Time",
            Assert.Single(await code.MessagesAsync("DAYBOOK005")));
    }

    [Fact]
    public async Task Handler_of_MediatR_is_found() => Assert.Equal(["DAYBOOK001: DateTimeOffset.UtcNow"], await Code.Of(Code.Accounts + """
        public interface IRequestHandler<TRequest, TResponse> { System.Threading.Tasks.Task<TResponse> Handle(TRequest request, System.Threading.CancellationToken token); }
        public sealed class OpenHandler : IRequestHandler<Open, Decision>
        {
            public System.Threading.Tasks.Task<Decision> Handle(Open c, System.Threading.CancellationToken token) =>
                System.Threading.Tasks.Task.FromResult(Decision.Emit(new Opened(Guid.Empty, DateTimeOffset.UtcNow)));
        }
        """).FindingsAsync());

    [Theory]
    [InlineData("new Opened(Guid.Empty, DateTimeOffset.UtcNow)", "new Opened(Guid.Empty, now.Time)", "CommandContext now")]
    [InlineData("new Opened(Guid.Empty, DateTime.UtcNow)", "new Opened(Guid.Empty, now.Time.UtcDateTime)", "CommandContext now")]
    [InlineData("new Opened(Guid.NewGuid(), c.At)", "new Opened(now.CommandId.Value, c.At)", "CommandContext now")]
    [InlineData("new Opened(Guid.NewGuid(), c.At)", "new Opened(context.CommandId.Value, c.At)", null)]
    public async Task Fix_takes_the_context_of_the_command(string emitted, string expected, string? context)
    {
        string Text(string e, string? parameter) => Code.Accounts +
            $"public static class Handlers {{ public static Decision Handle(Open c, Account? " +
            $"account{(parameter is null ? "" : ", " + parameter)}) => Decision.Emit({e}); }}";

        var mended = await Code.Of(Text(emitted, context)).FixedAsync();

        Assert.NotNull(mended);
        Assert.Empty(await mended.FindingsAsync());
        Assert.Equal(Text(expected, context ?? "CommandContext context"), await mended.TextAsync());
    }

    [Fact]
    public async Task Id_of_the_command_takes_the_place_of_one_id_only() => Assert.Null(await Code.Of(Code.Accounts + """
        public static class Handlers
        {
            public static Decision Handle(Open c, Account? account) => Decision.EmitAll(c.Account.Select(letter => new Opened(Guid.NewGuid(), c.At)));
        }
        """).FixedAsync());

    [Fact]
    public void Forbidden_members_exist()
    {
        var types = Code.References.GetTypeByMetadataName;
        Assert.Empty(
            from row in ImpureMembers.Known
            // not among the references of these tests
            where !row.Type.StartsWith("Microsoft.EntityFrameworkCore.", StringComparison.Ordinal)
            from member in row.Members.DefaultIfEmpty()
            where types(row.Type) is not { } type || (member is not null && type.GetMembers(member).IsEmpty)
            select $"{row.Type}.{member}");
    }

    private static string Handler(string emitted) => Code.Accounts + $$"""
        public static class Handlers
        {
            private static readonly Dictionary<string, int> s_rates = new() { ["alice"] = 3 };
            private static readonly HashSet<string> s_seen = [];
            private static int s_days = 3;
            public static int Days { get; set; }
            public static void Set(int days) => s_days = days;
            public static Decision Handle(Open c, Account? account, CommandContext context) => Decision.Emit({{emitted}});
        }
        """;
}
