using System.Runtime.CompilerServices;

namespace Daybook.Core.Tests.Transcripts;

/// <summary>Each text file in this folder drives the machines of three partitions by commands and holds what they put out;
/// docs/internals/contributing.md describes it.</summary>
public sealed class TranscriptTests
{
    private const string Rewrite = "DAYBOOK_REWRITE";

    public static TheoryData<string> Files =>
        [.. Directory.EnumerateFiles(Folder(), "*.txt").Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal)];

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Machines_put_out_what_the_transcript_holds(string file)
    {
        var path = Path.Combine(Folder(), file);
        var expected = await File.ReadAllTextAsync(path);
        var actual = await TranscriptFile.RunAsync(expected);
        if (Environment.GetEnvironmentVariable(Rewrite) is not null)
            await File.WriteAllTextAsync(path, actual);
        else if (TranscriptFile.Difference(expected, actual) is { } difference)
            Assert.Fail($"{file} {difference}\nIf this is right, run the test with {Rewrite}=1 and read what changed.");
    }

    private static string Folder([CallerFilePath] string here = "") => Path.GetDirectoryName(here)!;
}
