using System.Diagnostics;
using System.Text;
using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

/// <summary>The tool as a process whose console has a code page, as on Windows.</summary>
[Integration]
public sealed class RedirectedOutputTests : IDisposable
{
    private const string Body = """{"city":"Москва 東京","price":"5 €"}""";

    private static readonly StreamId s_stream = new("customer/jürgen");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Export_keeps_all_characters_and_is_refused_if_the_shell_changes_them()
    {
        EventData[] events = [new("moved", Encoding.UTF8.GetBytes(Body))];
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder["source"]).OpenAsync())
            await book.Streams.AppendAsync(s_stream, ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
        var (exported, _) = await RunAsync("export", "--book", _folder["source"], "--copies");

        var misread = CodePagesEncodingProvider.Instance.GetEncoding(437)!.GetString(exported).ReplaceLineEndings("\r\n");
        await ExpectImportAsync(2, "Windows PowerShell. Export again with --to", Encoding.Unicode.GetBytes($"\uFEFF{misread}"));
        await ExpectImportAsync(2, "were changed", Encoding.Convert(Encoding.UTF8, Encoding.ASCII, exported));
        await ExpectImportAsync(2, "not valid UTF-8. Export again", Encoding.Convert(Encoding.UTF8, Encoding.Latin1, exported));
        Assert.False(Directory.Exists(_folder["target"]));

        await ExpectImportAsync(0, "Imported 1;", exported);
        await ExpectImportAsync(0, "already had 1", Encoding.Convert(Encoding.UTF8, Encoding.Unicode, [.. exported, 0x1A]));
        await using var copy = await new DaybookBuilder().UseEmbedded(_folder["target"]).OpenAsync();
        Assert.Equal(Body, Encoding.UTF8.GetString((await copy.Streams.ReadAsync(s_stream).SingleAsync()).Data.Span));
    }

    [Fact]
    public async Task Errors_keep_all_characters() =>
        Assert.Contains("Москва", (await RunAsync("Москва")).Error, StringComparison.Ordinal);

    private static async Task<(byte[] Output, string Error)> RunAsync(params string[] words)
    {
        using var tool = Process.Start(new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "Daybook.Cli.dll"), .. words])
        {
            RedirectStandardOutput = true, RedirectStandardError = true, StandardErrorEncoding = Encoding.UTF8,
            Environment = { ["LC_ALL"] = "en_US.ISO-8859-1" },
        })!;
        using var output = new MemoryStream();
        var error = tool.StandardError.ReadToEndAsync();
        await tool.StandardOutput.BaseStream.CopyToAsync(output);
        await tool.WaitForExitAsync();
        return (output.ToArray(), await error);
    }

    private async Task ExpectImportAsync(int code, string text, byte[] file)
    {
        await File.WriteAllBytesAsync(_folder["file"], file);
        var run = await ToolAsync("import", "jsonl", "--from", _folder["file"], "--book", _folder["target"]);
        Assert.Contains(text, run.Output, StringComparison.Ordinal);
        Assert.Equal(code, run.Code);
    }
}
