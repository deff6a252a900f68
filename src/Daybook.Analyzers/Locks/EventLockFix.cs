using System.Collections.Immutable;
using System.Composition;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CodeActions;
using Microsoft.CodeAnalysis.CodeFixes;

namespace Daybook.Analyzers.Locks;

/// <summary>Writes the shape of an event to the lock file.</summary>
[ExportCodeFixProvider(LanguageNames.CSharp), Shared]
internal sealed class EventLockFix : CodeFixProvider
{
    public override ImmutableArray<string> FixableDiagnosticIds { get; } = [Rules.Unlocked.Id, Rules.Changed.Id];

    /// <summary>None: fixes of several events at the same time would each begin with the old file.</summary>
    public override FixAllProvider? GetFixAllProvider() => null;

    public override Task RegisterCodeFixesAsync(CodeFixContext context)
    {
        var diagnostic = context.Diagnostics[0];
        if (context.Document.Project.AdditionalDocuments.FirstOrDefault(file => file.Name == LockFile.Name) is { } file
            && diagnostic.Properties.TryGetValue(EventLockAnalyzer.Line, out var line) && line is not null)
        {
            var title = diagnostic.Id == Rules.Unlocked.Id ? $"Add the event to {LockFile.Name}"
                : $"No such event was ever stored: write the new shape to {LockFile.Name}";
            var replaces = diagnostic.Properties.ContainsKey(EventLockAnalyzer.Replaces);
            context.RegisterCodeFix(
                CodeAction.Create(title, cancellation => WriteAsync(file, line, replaces, cancellation), nameof(EventLockFix)), diagnostic);
        }
        return Task.CompletedTask;
    }

    private static async Task<Solution> WriteAsync(TextDocument file, string line, bool replaces, CancellationToken cancellationToken)
    {
        var text = await file.GetTextAsync(cancellationToken).ConfigureAwait(false);
        return file.Project.Solution.WithAdditionalDocumentText(file.Id, LockFile.With(text, line, replaces));
    }
}
