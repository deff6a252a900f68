using Daybook.Analyzers.Models;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Analyzers.Tests;

[Slow]
public sealed class ModelTests
{
    /// <summary>What the generator of System.Text.Json adds to the class.</summary>
    private const string OfJson = """

        partial class Model
        {
            public Model() : base(null) { }
            public static Model Default { get; } = new();
            protected override System.Text.Json.JsonSerializerOptions? GeneratedSerializerOptions => null;
            public override System.Text.Json.Serialization.Metadata.JsonTypeInfo? GetTypeInfo(Type type) => null;
        }
        """;

    private const string Handler = "public static class Handlers { public static Decision Handle(Open c, Account? account) => " +
        "Decision.Nothing; }";

    [Theory]
    [InlineData("Linked", "", 1)]
    [InlineData("int", "", 0)]
    [InlineData("Linked", "public static Decision Handle(Linked c, Branch? branch) => Decision.Nothing;", 0)]
    public async Task Tag_that_can_mean_two_states_is_refused(string createdFrom, string handler, int errors)
    {
        var messages = await Code.Of(With($$"""
            [EventType("bank.linked.v1")] public sealed record Linked([Tag] string Branch);
            public static class A { public sealed record Branch { public static Branch Create({{createdFrom}} e) => new(); } }
            public static class B { public sealed record Branch { public static Branch Create(Linked e) => new(); } {{handler}} }
            """)).MessagesAsync("DAYBOOK010");

        Assert.Equal(errors, messages.Length);
        Assert.All(messages, message => Assert.Contains("can also mean", message, StringComparison.Ordinal));
    }

    [Theory, InlineData("", 0), InlineData("[DaybookHandler]", 1)]
    public async Task Called_method_that_returns_events_is_a_helper_unless_it_is_marked(string mark, int errors)
    {
        var messages = await Code.Of(With($$"""
            public sealed record Step(int Count);
            {{mark}} public static class Steps { public static object[] Handle(Step withoutKey, Account account) => []; }
            public static class Caller { public static object[] Use(Account account) => Steps.Handle(new Step(1), account); }
            """)).MessagesAsync("DAYBOOK010");

        Assert.Equal(errors, messages.Length);
    }

    [Fact]
    public async Task Registration_compiles_and_is_written_anew_only_when_it_changes()
    {
        var code = Code.Of(With("""
            public readonly record struct Iban(string Value);
            public abstract record Moved;
            public sealed class Tray { private Tray() { } public int Count { get; private set; } public void Apply(Sent e) => Count++; }
            public sealed record Pile(int Count)
            {
                public static Pile Create(Opened e) => new(0);
                public static Pile Apply(Sent e, Pile pile) => new(pile.Count + 1);
            }
            public sealed record Fill(int Row, int Column) { public (int, int) TrayId => (Row, Column); }
            public static class Trays { public static object[] Handle(Fill c, Tray? tray, IAggregates<Pile> piles) => []; }
            [EventType("bank.sent.v1")] public sealed record Sent(decimal Amount, int[] Parts) : Moved;
            [EventType("bank.linked.v1")] public sealed record Linked([Tag("holder")] IReadOnlyList<Guid> Holders, [Tag] string? Branch);
            [EventType("bank.rated.v1")] [Tag("rate", "From", "To")] public sealed record Rated(string From, string To);
            public sealed record Balance([Unique("taken", Name = "iban")] Iban Iban, decimal Amount)
            {
                public static Balance Create(Moved e) => new(default, 0);
                public Balance Apply(Moved e) => this;
            }
            public sealed record Holder(int Links) { public static Holder Create(Linked e) => new(1); public Holder Apply(Linked e) => this; }
            public sealed record Branch(int Links) { public static Branch Create(Linked e) => new(1); }
            public sealed record Rate(string Pair) { public static Rate Create(Rated e) => new(e.From + e.To); }
            public sealed record Send(Iban From, Iban? To, IReadOnlyList<CommandId> Holders, Dictionary<string, Sent> Notes);
            public sealed record Ask(string From, string To);
            public static class Handlers
            {
                public static Decision Handle(Send c, [KeyedBy("From")] Balance payer, Balance? to, CommandContext context) =>
                    Decision.Nothing;
                public static Decision<Rate> Handle(Ask c, [KeyedBy("From", "To")] Rate? rate) => Decision.Reject("unknown");
                public static Decision Handle(Guid c, [FixedKey("the \"fees\"")] Balance fees) => Decision.Nothing;
            }
            """, "Ask"));
        var compilation = await code.CompilationAsync();
        var options = (CSharpParseOptions)compilation.SyntaxTrees.First().Options;
        var driver = CSharpGeneratorDriver.Create([new ModelGenerator().AsSourceGenerator()], null, options,
                driverOptions: new(IncrementalGeneratorOutputKind.None, trackIncrementalGeneratorSteps: true))
            .RunGeneratorsAndUpdateCompilation(compilation, out var complete, out _);

        Assert.Empty(complete.GetDiagnostics().Where(found => found.Severity == DiagnosticSeverity.Error));
        Assert.Empty(await code.MessagesAsync("DAYBOOK010"));
        var other = CSharpSyntaxTree.ParseText("class Other;", options);
        var again = Assert.Single(driver.RunGenerators(compilation.AddSyntaxTrees(other)).GetRunResult().Results);
        Assert.All(again.TrackedOutputSteps.SelectMany(step => step.Value).SelectMany(step => step.Outputs),
            output => Assert.Equal(IncrementalStepRunReason.Cached, output.Reason));
    }

    [Theory]
    [InlineData("public static class H { public static Decision Handle(Open c, Account? a) => Decision.Nothing; }", "no property 'a'")]
    [InlineData("public static class H { public static Decision Handle(Open c, Account account, int at) => Decision.Nothing; }",
        "neither a state record")]
    [InlineData("public static class H { public static Decision Handle(Open c, CommandContext context) => Decision.Nothing; }",
        "no aggregate")]
    [InlineData("public static class H { public static Decision Handle(Open c, [FixedKey(\"\")] Account a) => Decision.Nothing; }",
        "[FixedKey] is empty")]
    [InlineData("public static class H { public static Decision Handle(Open c, [FixedKey(\"a\")] string a) => Decision.Nothing; }",
        "single state")]
    [InlineData("public static class H { public static Decision Handle(Open c, [FixedKey(\"a\"), KeyedBy(\"Account\")] Account a) => " +
        "Decision.Nothing; }", "combines [FixedKey]")]
    [InlineData("public static class H { static Decision Handle(Open c, Account account) => Decision.Nothing; }", "not public")]
    [InlineData("public static class H { public static System.Threading.Tasks.Task<Decision> Handle(Open c, Account account) => null!; }",
        "asynchronous")]
    [InlineData("public sealed class H { public Decision Handle(Open c, Account account) => Decision.Nothing; }", "instance method")]
    [InlineData("public sealed record Find(object Account); " +
        "public static class H { public static Decision Handle(Find c, Account account) => Decision.Nothing; }", "key type 'object'")]
    [InlineData("public sealed record Find(string Account, object Any); " +
        "public static class H { public static Decision Handle(Find c, Account account) => Decision.Nothing; }", "cannot hold a 'object'")]
    [InlineData("public sealed record Lost(int A) { public static Lost Create(Opened e) => new(1); Lost Apply(Other e) => this; } " +
        "[EventType(\"other.v1\")] public sealed record Other; " +
        "public sealed record Find(string Lost); public static class H { public static Decision Handle(Find c, Lost lost) => " +
        "Decision.Nothing; }", "not public")]
    [InlineData("[EventType(\"e.v1\")] public sealed record E { public int Amount { get; private set; } }", "is not restored from JSON")]
    [InlineData("[EventType(\"e.v1\")] public sealed record E(Stack<int> Amounts);", "may not round-trip")]
    [InlineData("public abstract record Shape; [EventType(\"e.v1\")] public sealed record E(Shape Shape);", "[JsonDerivedType]")]
    [InlineData("[EventType(\"e.v1\")] public sealed record E([PersonalData] string? Name);", "AddHandlersFrom<T>")]
    [InlineData("[EventType(\"other.v1\")] public sealed record Other; public sealed record Find(string Lost); " +
        "public sealed record Lost { public static Lost Create(Opened e) => new(); public Lost Aply(Other e) => this; } " +
        "public static class H { public static Decision Handle(Find c, Lost lost) => Decision.Nothing; }", "name it Apply")]
    [InlineData("[EventType(\"other.v1\")] public sealed record Other; public sealed record Find(string Lost); " +
        "public sealed record Lost { public static Lost Create(Opened e) => new(); public Lost Apply(object e) => this; " +
        "public Lost When(Other e) => new(); } " +
        "public static class H { public static Decision Handle(Find c, Lost lost) => Decision.Nothing; }", "name it Apply")]
    [InlineData("public static class H { public static Decision Handle(Open c, Account account) => Decision.Nothing; } " +
        "public static class Rules { public static Decision Validate(Open c) => Decision.Nothing; }", "move it into H")]
    [InlineData("public static class H { public static Decision Handle(Open c, Account account) => Decision.Nothing; " +
        "static Decision Validate(Open c) => Decision.Nothing; }", "does not check the command")]
    [InlineData("public static class H { public static Decision Handle(Open c, Account account) => Decision.Nothing; " +
        "static Decision Handle(string c, Account account) => Decision.Nothing; }", "its command has no handler")]
    [InlineData(Handler + "[DaybookHandler] public static class H { public static Opened? Handle(Open c, Account a) => null; }",
        "takes the same command")]
    [InlineData("public sealed record Find(System.Uri Account); " +
        "public static class H { public static Decision Handle(Find c, Account account) => Decision.Nothing; }", "TrustedKey")]
    public async Task What_cannot_be_registered_is_an_error_with_its_reason(string types, string reason) =>
        Assert.Contains(await Code.Of(With(types)).MessagesAsync("DAYBOOK010"),
            message => message.Contains(reason, StringComparison.Ordinal));

    [Fact]
    public async Task Trusted_keys_and_helpers_are_registered()
    {
        var code = Code.Of(With("""
            public readonly record struct Seat(int Row, int Number) : System.IFormattable
            {
                public string ToString(string? format, System.IFormatProvider? provider) => $"{Row}-{Number}";
            }
            public readonly record struct Sku(string Value)
            {
                public bool Equals(Sku other) => Value == other.Value;
                public override int GetHashCode() => 0;
            }
            public sealed record Hall(int Seats)
            {
                public static Hall Create(Opened e) => new Hall(0).Apply(e);
                private Hall Apply(Opened e) => this;
            }
            public sealed record Find(Seat Seat, Sku Sku, System.Uri Link);
            public static class Handlers
            {
                public static Decision Handle(Find c, Hall seat, Hall sku, Hall link) => Handle(1);
                private static Decision Handle(int times) => Decision.Nothing;
            }
            """, "Find").Replace("namespace Acme.Bank;", """
            [assembly: TrustedKey(typeof(Acme.Bank.Seat)), TrustedKey(typeof(Acme.Bank.Sku)), TrustedKey(typeof(Uri))]
            namespace Acme.Bank;
            """, StringComparison.Ordinal));
        var compilation = await code.CompilationAsync();
        CSharpGeneratorDriver.Create([new ModelGenerator().AsSourceGenerator()], null,
            (CSharpParseOptions)compilation.SyntaxTrees.First().Options)
            .RunGeneratorsAndUpdateCompilation(compilation, out var complete, out _);

        Assert.Empty(await code.MessagesAsync("DAYBOOK010"));
        Assert.Empty(complete.GetDiagnostics().Where(found => found.Severity == DiagnosticSeverity.Error));
        Assert.Contains("AddFormattableKey<global::System.Uri>", complete.SyntaxTrees.Last().ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Type_that_JSON_does_not_know_is_found_and_named()
    {
        var code = Code.Of(With(Handler, "Opened", "Account"));
        Assert.Equal(["DAYBOOK011: Model"], await code.FindingsAsync());

        var mended = await code.FixedAsync();

        Assert.Empty(await mended!.FindingsAsync());
        Assert.Contains("JsonSerializable(typeof(", await mended.TextAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Class_that_cannot_be_a_model_is_found_and_made_one()
    {
        var code = Code.Of(Code.Accounts + "[BookModel] public sealed class Model;");
        Assert.Equal(["DAYBOOK012: Model"], await code.FindingsAsync());

        Assert.Contains("sealed partial class Model :", await (await code.FixedAsync())!.TextAsync(), StringComparison.Ordinal);
    }

    private static string With(string types, params string[] known) => $"""
        {Code.Accounts}
        {types}
        [BookModel]
        {string.Concat(known.Select(type => $"[System.Text.Json.Serialization.JsonSerializable(typeof({type}))]"))}
        public sealed partial class Model : System.Text.Json.Serialization.JsonSerializerContext;
        """ + OfJson;
}
