using System.Reflection;
using System.Text.RegularExpressions;
using Daybook.Analyzers.Models;
using Daybook.Servers;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Analyzers.Tests.Marks;

/// <summary>Every attribute either takes effect where it stands, or is reported by the analyzer and by the opening book.</summary>
[Slow]
public sealed class MarkTests
{
    private const string Usings = """
        using System; using System.Collections.Generic; using System.Linq; using System.Text.Json; using System.Text.Json.Serialization;
        using System.Threading; using System.Threading.Tasks; using Daybook; using Daybook.Projections; using Daybook.Reactions;
        using System.Text.Json.Serialization.Metadata;

        """;

    /// <summary>A model whose types are left to the reflection of System.Text.Json.</summary>
    private const string Model = """
        [BookModel, JsonSerializable(typeof(string))] public sealed partial class Model : JsonSerializerContext, IJsonTypeInfoResolver
        {
            public Model() : base(null) { }
            public static Model Default { get; } = new();
            protected override JsonSerializerOptions? GeneratedSerializerOptions => null;
            public override JsonTypeInfo? GetTypeInfo(Type type) => null;
            JsonTypeInfo? IJsonTypeInfoResolver.GetTypeInfo(Type type, JsonSerializerOptions options) => null;
        }
        public static class Setup { public static void Add(DaybookBuilder book) => book.AddModel<Model>(); }
        """;

    [Fact]
    public void Every_attribute_has_cases() => Assert.Equal(
        MarkCases.Attributes.Select(type => type.Name).Order(),
            MarkCases.All().Select(each => $"{each.Attribute}Attribute").Distinct().Order());

    [Fact]
    public Task Mark_on_an_abstract_record_takes_effect_or_is_reported() =>
        CheckAsync(
            [.. MarkCases.All().Where(each => each.Declaration == Declaration.Abstract && each.Attribute is "Unique" or "Tag")], true);

    [Theory, Soak]
    [InlineData(false)]
    [InlineData(true)]
    public Task Mark_takes_effect_or_is_reported(bool isGenerated) => // with a model, another [BookModel] is an error of the build
        CheckAsync([.. MarkCases.All().Where(each => !isGenerated || each.Attribute != "BookModel")], isGenerated);

    private static async Task CheckAsync(MarkCase[] cases, bool isGenerated)
    {
        var code = Code.Of(Usings + string.Concat(cases.Select(each => each.Code)));
        var reported = await code.MessagesAsync("DAYBOOK014");
        using var log = new LogLines();
        var refusing = Builder(await code.CompilationAsync(), isGenerated);
        var refusals = Assert.Throws<DaybookException>(() => refusing.Start()).Message.Split('\n');
        var harmless = Code.Of(Usings + string.Concat(cases.Where(each => each.IsEffective || !Matters(each)).Select(each => each.Code)));
        await using var book = await Builder(await harmless.CompilationAsync(), isGenerated).OpenAsync(logging: log);
        var logged = log.Lines.Where(line => line.StartsWith("Warning", StringComparison.Ordinal)).ToArray();
        List<string> wrong = [];

        foreach (var each in cases)
        {
            bool Names(string text) => text.Contains($"[{each.Attribute}]", StringComparison.Ordinal)
                && Regex.IsMatch(text, $@"\D{each.Number}\D");
            if (each.IsEffective && await each.HasEffectAsync(book) == false)
                wrong.Add($"{each} has no effect");
            if (reported.Any(Names) == each.IsEffective)
                wrong.Add($"{each} is {(each.IsEffective ? "" : "not ")}reported by the analyzer");
            var findings = Matters(each) ? refusals : logged;
            if (findings.Any(text => Names(text) && text.Contains("no effect", StringComparison.Ordinal)) == each.IsEffective)
                wrong.Add($"{each} is {(each.IsEffective ? "" : "not ")}reported by the book");
        }

        Assert.True(wrong.Count == 0, $"{wrong.Count} faults in {cases.Length} cases:\n{string.Join('\n', wrong)}");
    }

    private static bool Matters(MarkCase mark) => mark.Attribute
        is "PersonalData" or "DataSubject" or "Tag" or "Unique" or "Aggregate" or "InternalCommand"
        or "KeyedBy" or "FixedKey" or "Prepared";

    private static DaybookBuilder Builder(Compilation compilation, bool isGenerated)
    {
        var options = (CSharpParseOptions)compilation.SyntaxTrees.First().Options;
        if (isGenerated)
        {
            CSharpGeneratorDriver.Create([new ModelGenerator().AsSourceGenerator()], null, options).RunGeneratorsAndUpdateCompilation(
                compilation.AddSyntaxTrees(CSharpSyntaxTree.ParseText(Usings + Model, options)), out compilation, out _);
        }
        using var image = new MemoryStream();
        Assert.Empty(compilation.Emit(image).Diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error));
        var (assembly, builder) = (Assembly.Load(image.ToArray()), new DaybookBuilder().UseMemory().Configure(o => o.Partitions = 1));
        if (isGenerated)
            assembly.GetType("Setup")!.GetMethod("Add")!.Invoke(null, BindingFlags.DoNotWrapExceptions, null, [builder], null);
        else
            typeof(DaybookBuilder).GetMethod(nameof(builder.AddHandlersFrom))!.MakeGenericMethod(assembly.GetExportedTypes()[0])
                .Invoke(builder, BindingFlags.DoNotWrapExceptions, null, [], null);
        return builder;
    }
}
