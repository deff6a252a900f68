using Daybook.Embedded;
using static Daybook.Cli.Tests.Importing.School;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

public sealed partial class RoundTripTests
{
    private static readonly string[] s_pupils = ["ann", "bob", "cy"];
    private static readonly string[] s_lessons = ["art", "music", "math", "latin"];

    [Theory]
    [InlineData(8)]
    [InlineData(1)]
    public async Task Tagged_streams_and_unique_values_are_kept_in_every_scope_and_a_retry_is_not_repeated(int partitions)
    {
        string[] before;
        await using (var book = await OpenSchoolAsync("old", 8))
        {
            foreach (var scope in ScopesOf(book))
                await FillSchoolAsync(scope);
            await DescribeAsync(book); // reading each stream waits until its partition has committed the last transaction
            before = await DescribeAsync(book);
        }
        await ToolAsync("export", "--book", _folder["old"], "--to", _folder["plain"]);
        var (code, output) = await ToolAsync("import", "jsonl", "--from", _folder["plain"], "--book", _folder["new"]);
        Assert.True(code == 2 && output.Contains("with --copies", StringComparison.Ordinal), output);
        Assert.False(Directory.Exists(_folder["new"]));

        await ToolAsync("export", "--book", _folder["old"], "--to", _folder["all"], "--copies");
        (code, output) = await ToolAsync(
            "import", "jsonl", "--from", _folder["all"], "--book", _folder["new"], "--partitions", $"{partitions}");
        Assert.True(code == 0, output);
        Assert.Contains("Imported 0;", await ImportAsync(_folder["all"], _folder["new"]), StringComparison.Ordinal);

        await using var imported = await OpenSchoolAsync("new", partitions);
        foreach (var scope in ScopesOf(imported))
        {
            foreach (var (pupil, lesson) in s_pupils.SelectMany(pupil => s_lessons.Select(lesson => (pupil, lesson))))
                await ExpectNotRepeatedAsync(scope, new Attend(pupil, lesson));
            var twice = await scope.SendAsync(new Enroll("dan", "ann@school"), new CommandId(Guid.NewGuid()));
            Assert.Equal("email-taken", Assert.IsType<Outcome.Rejected>(twice).Reason);
        }
        Assert.Equal(before, await DescribeAsync(imported));
        Assert.IsType<Outcome.Accepted>(await imported.ForTenant("south").SendAsync(new Enroll("dan", "ann@school"), IdOf("dan")));
        Assert.IsType<Outcome.Accepted>(await imported.SendAsync(new Attend("ann", "art"), IdOf("again")));
    }

    private static IDaybook[] ScopesOf(Book book) => [book, book.ForTenant("north")];

    private static CommandId IdOf(object command) => CommandId.From("school", $"{command}");

    private static async Task FillSchoolAsync(IDaybook scope)
    {
        foreach (var pupil in s_pupils)
            await SendAsync(new Enroll(pupil, $"{pupil}@school"));
        foreach (var (index, lesson) in s_lessons.Index())
        {
            foreach (var pupil in s_pupils)
                await SendAsync(new Attend(pupil, lesson));
            if (index < s_pupils.Length)
                await SendAsync(new Pair(s_pupils[index], s_pupils[(index + 1) % s_pupils.Length]));
        }

        async Task SendAsync<TCommand>(TCommand command)
            where TCommand : notnull => Assert.IsType<Outcome.Accepted>(await scope.SendAsync(command, IdOf(command)));
    }

    private static async Task ExpectNotRepeatedAsync(IDaybook scope, Attend retry)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await scope.SendAsync(retry, IdOf(retry)));
        Assert.Equal(ErrorCode.CommandIdReused, error.Code);
        Assert.Contains("may have taken effect: do not resend it with a new id", error.Message, StringComparison.Ordinal);
    }

    /// <summary>What readers of all events, of a category, of streams and of states get in each scope.</summary>
    private static async Task<string[]> DescribeAsync(Book book)
    {
        List<string> seen = [];
        foreach (var scope in ScopesOf(book))
        {
            var all = await scope.Streams.ReadAllAsync().Select(e => $"{Text(e.Recorded)} {e.Recorded.Metadata.CommandId}").ToListAsync();
            var category = await scope.Streams.ReadAllAsync(filter: new() { Category = "pupil" }).Select(e => Text(e.Recorded))
                .ToListAsync();
            seen.AddRange([.. all.Order(StringComparer.Ordinal), .. category.Order(StringComparer.Ordinal)]);
            foreach (var stream in s_pupils.Select(key => $"pupil/{key}").Concat(s_lessons.Select(key => $"lesson/{key}")))
                seen.AddRange(await scope.Streams.ReadAsync(new StreamId(stream)).Select(Text).ToListAsync());
            var ann = (await scope.ReadAsync<Pupil>("ann")).State!;
            Assert.Equal(" art ann+bob music math cy+ann latin", ann.History);
        }
        return [.. seen];

        static string Text(RecordedEvent e) => $"{e.Stream} {e.Version} {e.Type} {string.Join(',', e.Tags ?? [])} {e.Metadata.Time:O}";
    }

    private async Task<Book> OpenSchoolAsync(string name, int partitions) =>
        await Register(new DaybookBuilder().UseEmbedded(_folder[name])).Configure(o => o.Partitions = partitions).OpenAsync();
}
