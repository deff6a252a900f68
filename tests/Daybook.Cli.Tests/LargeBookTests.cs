using System.Diagnostics;
using Daybook.Coordination;
using Daybook.Core.Tests.Upgrading;
using Daybook.Embedded.Coordination;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;
using Daybook.Tiering.Crash;
using Xunit.Abstractions;

namespace Daybook.Cli.Tests;

/// <summary>Every operation runs in a process whose heap is too small for the streams of the book, which has only one partition.</summary>
[Soak]
public sealed class LargeBookTests(OutgrownBook outgrown, ITestOutputHelper output) : IClassFixture<OutgrownBook>, IDisposable
{
    private const string Payments = "400,000";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Book_of_level_0_2_0_migrates_within_the_heap()
    {
        var book = Copy();
        await using (var records = await LocalCoordinator.OpenAsync(Path.Combine(book, "coordination")))
        {
            await OldLevels.DropIndexesAsync(records);
            await OldLevels.LowerAsync(records, BookLevels.V02);
        }

        await SucceedAsync("migrate", () => OutgrownBook.LibraryAsync("list", book));

        Assert.Equal(OutgrownBook.Payments + 1, (await ToolAsync("streams", "list", "--book", book)).Count(c => c == '\n'));
    }

    [Theory]
    [InlineData("list fold")]
    [InlineData("truncate")]
    [InlineData("expire clone")]
    public async Task Library_works_within_the_heap(string operations)
    {
        var book = Copy();
        foreach (var operation in operations.Split(' '))
            await SucceedAsync(operation, () => OutgrownBook.LibraryAsync(operation, book));
    }

    [Fact]
    public async Task Book_is_checked_backed_up_restored_and_repartitioned()
    {
        var book = Copy();
        foreach (var command in (string[])["status", "doctor", "repair", "verify"])
            await ToolAsync(command, "--book", book);
        await ToolAsync("backup", "--book", book, "--to", _folder["backups"]);
        await ToolAsync("restore", "--from", _folder["backups"], "--book", _folder["restored"]);
        await ToolAsync("repartition", "--book", _folder["restored"], "--to", _folder["larger"], "--partitions", "2");

        Assert.Equal(OutgrownBook.Payments + 1, (await ToolAsync("streams", "list", "--book", _folder["larger"])).Count(c => c == '\n'));
    }

    [Fact]
    public async Task Book_is_exported_and_imported_twice()
    {
        await ToolAsync("export", "--book", Copy(), "--to", _folder["events"], "--copies");
        string[] import = ["import", "jsonl", "--from", _folder["events"], "--book", _folder["imported"]];

        Assert.Contains($"in {Payments} streams. Imported {Payments};", await ToolAsync(import), StringComparison.Ordinal);
        Assert.Contains($"Imported 0; the book already had {Payments}.", await ToolAsync(import), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Book_is_promoted()
    {
        await using var postgres = await PostgresServer.StartAsync(new() { Fsync = true });

        await ToolAsync("promote", "--book", Copy(), "--to", postgres.ConnectionString);

        Assert.Contains("settlement/00000000-", await ToolAsync("streams", "list", "settlement/0000", "--book", postgres.ConnectionString),
            StringComparison.Ordinal);
    }

    private string Copy()
    {
        TemporaryFolder.Copy(outgrown.Folder, _folder["book"]);
        return _folder["book"];
    }

    private Task<string> ToolAsync(params string[] words) => SucceedAsync(words[0], () => OutgrownBook.ToolAsync(words));

    private async Task<string> SucceedAsync(string operation, Func<Task<ToolRun>> start)
    {
        var clock = Stopwatch.StartNew();
        var run = await start();
        output.WriteLine($"{operation}: exit code {run.ExitCode} after {clock.Elapsed.TotalSeconds:F0} s");
        return run.Succeeded();
    }
}

/// <summary>A book whose streams do not fit into the heap of its processes.</summary>
public sealed class OutgrownBook : IAsyncLifetime, IDisposable
{
    public const int Payments = 400_000;
    private const int HeapBytes = 96 << 20;

    private readonly TemporaryFolder _folder = new();

    public string Folder => _folder["written"];

    public static Task<ToolRun> ToolAsync(params string[] words) => RunAsync(typeof(DaybookTool), words);

    public static Task<ToolRun> LibraryAsync(string operation, string book) =>
        RunAsync(typeof(LargeBook), "large", operation, book, $"{Payments}");

    public async Task InitializeAsync() => (await LibraryAsync("write", Folder)).Succeeded();

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _folder.Dispose();

    private static Task<ToolRun> RunAsync(Type program, params string[] words) =>
        Tool.RunAsync("env", [$"DOTNET_GCHeapHardLimit={HeapBytes:X}", "dotnet", program.Assembly.Location, .. words]);
}
