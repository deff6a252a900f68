using System.Text;
using Daybook.Embedded;
using Daybook.Servers.Debian;

namespace Daybook.Windows.Tests;

/// <summary>The tool and the Bank, started from <c>cmd.exe</c>. Books move between Linux and Windows.</summary>
[Collection(nameof(UnderWine)), Soak]
public sealed class ProgramTests(SharedWine wine) : IDisposable
{
    private const string Body = """{"city":"Москва 東京","price":"5 €"}""";

    private static readonly StreamId s_stream = new("customer/Zoë");

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Redirected_export_is_imported_with_all_its_characters()
    {
        await WriteAsync("source");

        await ToolAsync("export", "--book", "source", "--copies", ">", "events.jsonl");
        await ToolAsync("import", "jsonl", "--from", "events.jsonl", "--book", "target");

        Assert.Equal(Body, await ReadAsync("target"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Tool_backs_up_verifies_and_restores_a_book()
    {
        await WriteAsync("моя книга");

        await ToolAsync("backup", "--book", "моя книга", "--to", @"C:\My Backups");
        await ToolAsync("verify", "--from", @"C:\My Backups");
        await ToolAsync("restore", "--from", @"C:\My Backups", "--book", @"books\restored");

        Assert.Equal(Body, await ReadAsync("books/restored"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Bank_imports_its_journal_and_passes_its_audit_after_a_restart()
    {
        Assert.Contains("100%", await BankAsync("--exit"), StringComparison.Ordinal);
        Assert.Contains("everything agrees", await BankAsync("audit"), StringComparison.Ordinal);
    }

    private async Task ToolAsync(params string[] words) =>
        (await wine.DotnetAsync(_folder, [SharedWine.Built("src", "Daybook.Cli"), .. words])).Succeeded();

    private async Task<string> BankAsync(string command) =>
        (await wine.DotnetAsync(_folder, SharedWine.Built("samples", "Bank"), command, "--data", "data")).Succeeded();

    private async Task WriteAsync(string folder)
    {
        await using var book = await new DaybookBuilder().UseEmbedded(_folder[folder]).OpenAsync();
        EventData[] events = [new("moved", Encoding.UTF8.GetBytes(Body))];
        await book.Streams.AppendAsync(s_stream, ExpectedVersion.Any, events, CommandId.From("test", "move"));
    }

    private async Task<string> ReadAsync(string folder)
    {
        await using var book = await new DaybookBuilder().UseEmbedded(_folder[folder]).OpenAsync();
        return await book.Streams.ReadAsync(s_stream).Select(recorded => Encoding.UTF8.GetString(recorded.Data.Span)).SingleAsync();
    }
}
