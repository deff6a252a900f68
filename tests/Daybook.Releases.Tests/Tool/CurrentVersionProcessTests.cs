using Daybook.Releases.Accounts;
using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Tool;

/// <summary>The reading commands on books that this version writes. The killed one takes a child process.</summary>
[Integration]
public sealed class CurrentVersionProcessTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Closed_book_is_not_written()
    {
        var sample = new AccountsSample(_folder["sample"]);
        await sample.RecordAsync();
        await ReadingCommands.AssertWriteNothingAsync(sample, _folder["scratch"]);
    }

    [Fact]
    public async Task Killed_book_is_not_recovered()
    {
        var sample = new KilledSample(_folder["sample"]);
        await sample.RecordAsync();
        ReadingCommands.AddCrashDebris(sample);
        await ReadingCommands.AssertWriteNothingAsync(sample, _folder["scratch"]);
        await SampleAssert.IsWholeAsync(sample);
    }
}
