using Daybook.Releases.Tests.Support;

namespace Daybook.Releases.Tests.Tool;

/// <summary>The commands of the tool that only read a book in a folder.</summary>
internal static class ReadingCommands
{
    /// <summary>Their command lines without <c>--book</c>, for a sample of accounts.</summary>
    /// <param name="scratch">A folder for what they write.</param>
    public static IEnumerable<string[]> All(string scratch) =>
    [
        ["status"],
        ["leases", "list"],
        ["streams", "list"],
        ["streams", "read", "account/a0"],
        ["events", "find", "--type", "moved.v1"],
        ["events", "tail"],
        ["aggregates", "show", "account/a0", "--app", typeof(Sample).Assembly.Location],
        ["aggregates", "as-of", "2999-01-01", "account/a0", "account/a1", "--app", typeof(Sample).Assembly.Location],
        ["aggregates", "diff", "account/a0", "2", "--app", typeof(Sample).Assembly.Location],
        ["outcome", $"{Step.IdOf(101).Value}"],
        ["rejections", "account/a0"],
        ["timeline", "7f3a"],
        ["transactions", "list"],
        ["transactions", "show", "0.1.1"],
        ["dead-letters", "list"],
        ["subscriptions", "list"], ["pauses"],
        ["ledgers", "list"],
        ["tenants", "list"],
        ["upgrade", "status"], ["side-effects", "status"],
        ["doctor"],
        ["repair"],
        ["verify"],
        ["export", "--drop-pending", "--to", Path.Combine(scratch, "events.jsonl")],
        ["backup", "--to", Path.Combine(scratch, "backups")],
    ];

    /// <summary>Runs each of them, and compares every file of the book with what it was before.</summary>
    public static async Task AssertWriteNothingAsync(Sample sample, string scratch)
    {
        var before = FolderImage.Of(sample.Folder);
        foreach (var words in All(Directory.CreateDirectory(scratch).FullName))
        {
            await InProcessTool.RunAsync([.. words, "--book", sample.BookFolder], highest: 1);
            var after = FolderImage.Of(sample.Folder);
            Assert.True(before.SequenceEqual(after),
                $"'daybook {string.Join(' ', words)}' changed: {string.Join(", ", after.Except(before).Concat(before.Except(after)))}");
        }
    }

    /// <summary>Adds what a crash can leave, and a writer would remove: a torn record, an unused segment, and half-written files.</summary>
    public static void AddCrashDebris(Sample sample)
    {
        var segments = Path.Combine(sample.BookFolder, "ledgers", "segments");
        var log = Assert.Single(Directory.GetFiles(segments));
        var bytes = File.ReadAllBytes(log);
        bytes.AsSpan(bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 64, 20).Fill(0xAB);
        File.WriteAllBytes(log, bytes);
        File.WriteAllBytes(Path.Combine(segments, "0000000002.log"), new byte[4096]);
        foreach (var file in (string[])["ledgers/FORMAT.tmp", "ledgers/segments/0000000001.log.tmp", "coordination/records.tmp"])
            File.WriteAllText(Path.Combine(sample.BookFolder, file), "half");
    }
}
