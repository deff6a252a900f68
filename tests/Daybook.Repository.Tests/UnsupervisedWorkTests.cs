using Daybook.Analyzers.Internal;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Daybook.Repository.Tests;

public sealed class UnsupervisedWorkTests
{
    private const string Source = """
        using System;
        using System.Threading;
        using System.Threading.Tasks;

        class UnsupervisedAttribute : Attribute;

        class Worker(TimeProvider time, Func<Task> work)
        {
            Task _running = Task.FromResult(1);
            Task _early = work(); // banned
            void Discards() => _ = RunAsync(); // banned
            void Drops() { RunAsync().ConfigureAwait(false); } // banned
            void Stores() => _running ??= RunAsync().AsTask(); // banned
            void StoresInTuple(bool now) => (now, _running) = (true, now ? work() : _early); // banned
            Action Lambda() => () => work?.Invoke(); // banned
            Action AsyncLambda() => async () => await work(); // banned
            async void Void() => await work(); // banned
            void Repeats() => time.CreateTimer(null, null, default, TimeSpan.MaxValue); // banned
            void Once() => time.CreateTimer(null, null, default, Timeout.InfiniteTimeSpan);
            Task Returns() => Task.WhenAll(work(), work());
            async ValueTask RunAsync() { var running = work(); await running; }
            [Unsupervised] Task Allowed => _running = work();
        }
        """;

    [Fact]
    public async Task Each_way_to_leave_work_running_is_reported()
    {
        var compilation = CSharpCompilation.Create("Seeded", [CSharpSyntaxTree.ParseText(Source)],
            [MetadataReference.CreateFromFile(typeof(object).Assembly.Location)], new(OutputKind.DynamicallyLinkedLibrary));
        Assert.DoesNotContain(compilation.GetDiagnostics(), each => each.Severity == DiagnosticSeverity.Error);

        var found = await compilation.WithAnalyzers([new UnsupervisedWorkAnalyzer()]).GetAnalyzerDiagnosticsAsync();

        Assert.Equal(
            Source.Split('\n').Index().Where(line => line.Item.Contains("// banned", StringComparison.Ordinal)).Select(line => line.Index),
            found.Select(each => each.Location.GetLineSpan().StartLinePosition.Line).Order());
    }
}
