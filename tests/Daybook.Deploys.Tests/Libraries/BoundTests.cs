using Daybook.Core.Model;
using Daybook.Postgres.Schema;

namespace Daybook.Deploys.Tests.Libraries;

/// <summary>Code, types and objects that are too large to read at startup, or have no end.</summary>
public sealed class BoundTests : IDisposable
{
    private const int Large = 2 * CodeBounds.LibraryMethods;

    private const string EndlessCalls = """
        public static class Calls
        {
            public static readonly int One = Of<int>(0);
            public static int Of<T>(int n) => n == 0 ? 1 : Of<List<T>>(n - 1) + Of<(T, T)>(n - 1);
        }
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(CodeBounds.LibraryMethods - 10, false)]
    [InlineData(Large, true)]
    public async Task Unrelated_change_of_a_library_counts_only_beyond_the_bound(int methods, bool isRebuilt)
    {
        await Using(Library(methods, "1")).RunAsync(_folder);

        (await Using(Library(methods, "1")).RunAsync(_folder)).Expect(4, isRebuilt: false);
        (await Using(Library(methods, "1", "class Unrelated;")).RunAsync(_folder)).Expect(8, isRebuilt);
        (await Using(Library(methods, "2")).RunAsync(_folder)).Expect(24, isRebuilt: true);
    }

    [Fact]
    public Task Dependency_of_a_large_library_is_compared() => ExpectComparedAsync(n =>
    {
        var rates = new CompiledCode("rates", $"public static class Rates {{ public static int Now() => {n}; }}");
        var first = new CompiledCode("rates", "public static class Rates { public static int Now() => 1; }");
        return Using(Library(Large, "Rates.Now()", "", first), rates);
    });

    [Theory]
    [InlineData("Rate", "public static int Rate { get; set; }")]
    [InlineData("Rates[0]", "public static readonly Dictionary<int, int> Rates = [];")]
    [InlineData("Options.Rate", "public static Settings Options { get; } = new(); public class Settings { public int Rate; }")]
    public Task Setting_of_a_large_library_is_compared(string setting, string members) =>
        ExpectComparedAsync(n => Using(Library(Large, setting, members)) with { Startup = $"Tax.{setting} = {n};" });

    [Fact]
    public Task Code_that_a_large_library_calls_back_is_compared() => ExpectComparedAsync(n => Using(Library(Large, "s_rule!.Rate()",
        "public interface IRule { int Rate(); } static IRule? s_rule; public static void Use(IRule rule) => s_rule = rule;")) with
    {
        Types = $"class Rule : Tax.IRule {{ public int Rate() => {n}; }}",
        Startup = "Tax.Use(new Rule());",
    });

    [Fact]
    public Task Library_with_too_much_data_is_compared_by_its_module_id() => ExpectComparedAsync(n => Using(
        Library(1, "Table[0]", $"internal static readonly List<int> Table = [.. Enumerable.Range({n}, 200_000)];")));

    [Fact]
    public Task Huge_array_of_numbers_is_compared() => ExpectComparedAsync(n =>
        new("Data.Table[^1]", "static class Data { public static byte[] Table = new byte[9_000_000]; }")
        {
            Startup = $"Data.Table[^1] = {n};",
        });

    [Fact]
    public Task Initializer_that_makes_generic_methods_without_end_is_compared() =>
        ExpectComparedAsync(n => new($"Calls.One * {n}", EndlessCalls));

    [Fact]
    public async Task Ignored_member_can_have_a_type_that_expands_without_end()
    {
        var model = new Counting("Box<int>.One.Size", """
            public sealed record Box<T>(int Size)
            {
                public static readonly Box<int> One = new(1);
                [JsonIgnore] public Box<List<T>>? Many { get; init; }
                [JsonIgnore] public Box<(T, T)>? Pair { get; init; }
            }
            """) { Member = "Box<int>", Value = "new(1)" };
        long Fingerprint() => StateFingerprint.Of(model.Compile().Load().GetType("Total")!);
        await model.RunAsync(_folder);

        Assert.Equal(Fingerprint(), Fingerprint());
        Assert.Equal(8, (await (model with { Number = "2" }).RunAsync(_folder)).Sum);
    }

    [Fact]
    public async Task Stored_type_that_expands_without_end_is_refused()
    {
        var model = new Counting("1", "public sealed record Box<T>(Box<List<T>>? Many);") { Member = "Box<int>", Value = "new(null)" };

        var error = await Assert.ThrowsAsync<DaybookException>(() => model.RunAsync(_folder));

        Assert.Contains("Mark that property with [JsonIgnore]", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fold_with_too_many_values_warns_and_trusts_no_snapshot()
    {
        var model = new Counting("Data.Table[^1].Length",
            "static class Data { public static string[] Table = [.. Enumerable.Repeat(\"a\", 2_100_000)]; }");
        await model.RunAsync(_folder);

        var run = await (model with { Startup = "Data.Table[^1] = \"ab\";" }).RunAsync(_folder);

        Assert.Equal(8, run.Sum);
        Assert.Contains("too many values in the static field Data.Table", run.Log, StringComparison.Ordinal);
    }

    [Fact]
    public void Document_within_the_bound_keeps_its_stored_description() => Assert.Equal(
        "{ A: { Id: Int32? }, B: { Id: Int32? }[], C: Dictionary<String, Row0> }",
        Describe("record Row0(Part A, Part[] B, Dictionary<string, Row0> C); record Part(int? Id);"));

    [Fact]
    public void Document_whose_types_all_refer_to_each_other_is_described_by_its_properties()
    {
        var links = string.Join(", ", Enumerable.Range(0, 20).Select(i => $"Row{i} To{i}"));
        var rows = string.Concat(Enumerable.Range(0, 19).Select(i => $"record Row{i}({links});"));

        var text = Describe(rows + "record Row19(int Last);");

        Assert.Equal(text, Describe(rows + "record Row19(int Last); class Unrelated;"));
        Assert.NotEqual(text, Describe(rows + "record Row19(long Last);"));
    }

    private static string Describe(string rows) => PropertyText.Of(new CompiledCode("rows", rows).Load().GetType("Row0")!);

    private static Counting Using(params CompiledCode[] libraries) => new("Tax.Step0()") { Libraries = libraries };

    /// <summary>A library that returns a result through a chain of methods.</summary>
    private static CompiledCode Library(int methods, string result, string members = "", params CompiledCode[] dependencies)
    {
        var steps = string.Concat(Enumerable.Range(0, methods).Select(i => $"public static int Step{i}() => Step{i + 1}();"));
        return new("tax", $"public static class Tax {{ {steps} static int Step{methods}() => {result}; {members} }}", dependencies);
    }

    /// <summary>A restart keeps the snapshot, and another number replaces it.</summary>
    private async Task ExpectComparedAsync(Func<int, Counting> counting)
    {
        await counting(1).RunAsync(_folder);
        (await counting(1).RunAsync(_folder)).Expect(4, isRebuilt: false);
        (await counting(2).RunAsync(_folder)).Expect(16, isRebuilt: true);
    }
}
