using System.Text;
using Daybook.Embedded;
using Daybook.Servers;
using Daybook.Servers.Leaks;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

/// <summary>An import brings no personal data into a book in plain text.</summary>
public sealed class ProtectedImportTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string[] Import => ["import", "jsonl", "--from", _folder["file"], "--book", _folder["book"]];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("\"ann@example.org\"", 2)]
    [InlineData("null", 0)]
    public async Task Plain_value_of_a_member_that_the_application_marks_is_refused(string email, int code)
    {
        await (await Club.Register(At("book")).OpenAsync()).DisposeAsync();
        await using (var source = await At("source").OpenAsync())
        {
            EventData[] events = [new("club.joined", Encoding.UTF8.GetBytes($$"""{"email":{{email}}}"""))];
            await source.Streams.AppendAsync(new StreamId("member/ann"), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
        }
        await ToolAsync("export", "--book", _folder["source"], "--to", _folder["file"]);

        var result = await ToolAsync(Import);

        Assert.Contains(code == 0 ? "Imported 1;" : "marks the member 'email' of 'club.joined'", result.Output, StringComparison.Ordinal);
        Assert.Equal(code, result.Code);
        Assert.Empty(new LeakSearch("ann@example.org").InFolder(_folder["book"]).Places);
    }

    private DaybookBuilder At(string name) => new DaybookBuilder().UseEmbedded(_folder[name]).Configure(options => options.Partitions = 2);
}
