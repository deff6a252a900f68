using System.Collections.Immutable;
using Daybook.Analyzers.Behaviors;
using Daybook.Analyzers.Keys;
using Daybook.Analyzers.Locks;
using Daybook.Analyzers.Marks;
using Daybook.Analyzers.Models;
using Daybook.Analyzers.Names;
using Daybook.Analyzers.Purity;
using Daybook.Analyzers.States;
using Daybook.Analyzers.Waits;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Text;

namespace Daybook.Analyzers.Tests;

/// <summary>A project of an application, as an editor holds it: code, which must compile, and perhaps a lock file.</summary>
internal sealed class Code
{
    /// <summary>What an application with accounts has, for tests that look at something else.</summary>
    public const string Accounts = """
        using System;
        using System.Collections.Generic;
        using System.Linq;
        using Daybook;
        namespace Acme.Bank;

        [EventType("bank.opened.v1")] public sealed record Opened(Guid Id, DateTimeOffset At);

        public sealed record Account(Guid Id, DateTimeOffset At)
        {
            public static Account Create(Opened e) => new(e.Id, e.At);
        }

        public sealed record Open(string Account, DateTimeOffset At);

        """;

    private static readonly DiagnosticAnalyzer[] s_analyzers = [new PurityAnalyzer(), new EventNameAnalyzer(), new StateAnalyzer(),
        new EventLockAnalyzer(), new ModelAnalyzer(), new BehaviorAnalyzer(), new MarkAnalyzer(), new WaitAnalyzer(), new KeyAnalyzer()];
    private static readonly CodeFixProvider[] s_fixes = [new CommandContextFix(), new EventNameFix(), new EventLockFix(), new ModelFix()];

    private static readonly MetadataReference[] s_references =
        [.. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
        .DistinctBy(path => Path.GetFileName(path)).Select(path => MetadataReference.CreateFromFile(path))];

    /// <summary>What an application can refer to.</summary>
    public static Compilation References { get; } = CSharpCompilation.Create("References", references: s_references);

    private readonly Document _document;

    private Code(Document document) => _document = document;

    /// <summary>Makes one.</summary>
    /// <param name="text">The code.</param>
    /// <param name="locked">The lock file; null for none.</param>
    public static Code Of(string text, string? locked = null)
    {
        var project = new AdhocWorkspace().AddProject("Acme.Bank", LanguageNames.CSharp)
            .WithMetadataReferences(s_references)
            .WithParseOptions(new CSharpParseOptions(LanguageVersion.Latest))
            .WithCompilationOptions(
                new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
        if (locked is not null)
            project = project.AddAdditionalDocument(LockFile.Name, SourceText.From(locked), filePath: LockFile.Name).Project;
        return new(project.AddDocument("Code.cs", text));
    }

    /// <summary>What the analyzers report, each as <c>DAYBOOK001: DateTime.Now</c>: the id and the code that it marks.</summary>
    public async Task<string[]> FindingsAsync() => [.. (await DiagnosticsAsync()).Select(found => $"{found.Id}: {TextOf(found)}")];

    /// <summary>The findings that fail the build.</summary>
    public async Task<string[]> ErrorsAsync() =>
    [
        .. (await DiagnosticsAsync()).Where(found => found.Severity == DiagnosticSeverity.Error)
            .Select(found => $"{found.Id}: {TextOf(found)}"),
    ];

    /// <summary>The messages of a rule.</summary>
    public async Task<string[]> MessagesAsync(string id) =>
        [.. (await DiagnosticsAsync()).Where(found => found.Id == id).Select(found => found.GetMessage())];

    /// <summary>Applies the fix of the only finding.</summary>
    /// <returns>The project after it; null where there is no fix.</returns>
    public async Task<Code?> FixedAsync()
    {
        var found = Assert.Single(await DiagnosticsAsync());
        var actions = new List<CodeAction>();
        foreach (var fix in s_fixes.Where(fix => fix.FixableDiagnosticIds.Contains(found.Id)))
            await fix.RegisterCodeFixesAsync(new CodeFixContext(_document, found, (action, _) => actions.Add(action), default));
        if (actions.Count == 0)
            return null;
        var operations = await Assert.Single(actions).GetOperationsAsync(default);
        return new(operations.OfType<ApplyChangesOperation>().Single().ChangedSolution.GetDocument(_document.Id)!);
    }

    /// <summary>The code.</summary>
    public async Task<string> TextAsync() => (await _document.GetTextAsync()).ToString();

    /// <summary>The code as a compiler has it.</summary>
    public async Task<Compilation> CompilationAsync() => (await _document.Project.GetCompilationAsync())!;

    /// <summary>The lock file.</summary>
    public async Task<string> LockedAsync() => (await _document.Project.AdditionalDocuments.Single().GetTextAsync()).ToString();

    private async Task<ImmutableArray<Diagnostic>> DiagnosticsAsync()
    {
        var compilation = await CompilationAsync();
        Assert.Empty(compilation.GetDiagnostics().Where(found => found.Severity == DiagnosticSeverity.Error));
        return [.. (await compilation.WithAnalyzers([.. s_analyzers], _document.Project.AnalyzerOptions).GetAnalyzerDiagnosticsAsync())
            .OrderBy(found => found.Location.SourceSpan.Start)];
    }

    private static string TextOf(Diagnostic found) => found.Location.SourceTree!.GetText().ToString(found.Location.SourceSpan);
}
