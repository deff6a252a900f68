using System.Globalization;
using Daybook.Servers;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

/// <summary>Imported events keep their times, and count as written when they were imported.</summary>
[Slow]
public sealed class ImportTimeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(2019)]
    [InlineData(2999)]
    public async Task Restore_to_a_time_has_the_imports_before_it_and_no_others(int year)
    {
        await ImportAsync("first/1", year);
        var between = DateTimeOffset.UtcNow;
        await ImportAsync("second/1", year - 1);
        await ToolAsync("backup", "--book", _folder["book"], "--to", _folder["backups"]);

        await ToolAsync("restore", "--from", _folder["backups"], "--book", _folder["copy"],
            "--at", between.ToString("O", CultureInfo.InvariantCulture));

        await ToolAsync("export", "--book", _folder["copy"], "--to", _folder["export"]);
        var line = Assert.Single(File.ReadAllLines(_folder["export"]));
        Assert.Contains("first/1", line, StringComparison.Ordinal);
        Assert.Contains($"{year}-03-01T10:00:00", line, StringComparison.Ordinal);
        Assert.DoesNotContain("daybook.written", line, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2019)]
    [InlineData(2999)]
    public async Task Tail_shows_the_last_event_of_a_partition_whatever_its_time(int year)
    {
        await ImportAsync("first/1", year);
        await ImportAsync("second/1", 2018);

        var tail = await ToolAsync("events", "tail", "--last", "1", "--book", _folder["book"]);

        Assert.Contains("second/1", tail.Output, StringComparison.Ordinal);
    }

    private async Task ImportAsync(string stream, int year)
    {
        await File.WriteAllTextAsync(_folder["file"], $$"""
            {"stream":"{{stream}}","version":1,"type":"t","commandId":"{{Guid.NewGuid()}}","time":"{{year}}-03-01T10:00:00Z","data":1}
            """);
        await ToolAsync("import", "jsonl", "--from", _folder["file"], "--book", _folder["book"], "--partitions", "1");
    }
}
