using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.Importing.Plant;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

/// <summary>A tenant whose events have expired or were truncated gives the same answers in another book.</summary>
[Slow]
public sealed class DeletedEventsMoveTests : IDisposable
{
    private static readonly string[] s_sensors = ["gone", "continued", "planned", "left", "right", "new"];

    private readonly TemporaryFolder _folder = new();
    private readonly Clock _clock = new();
    private readonly List<DateTimeOffset> _times = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task States_versions_timers_and_earlier_states_stay_over_two_moves(bool truncates)
    {
        var before = await FillAsync(truncates);
        Assert.Contains(before, answer => answer.EndsWith(nameof(ErrorCode.Truncated), StringComparison.Ordinal));

        foreach (var (from, to, partitions) in new[] { ("old", "second", 3), ("second", "third", 1) })
        {
            await ExpectAsync(0, "Wrote", "export", "--book", _folder[from], "--tenant", "north", "--to", _folder["file"]);
            string[] import = ["import", "jsonl", "--from", _folder["file"], "--book", _folder[to], $"--partitions={partitions}"];
            await ExpectAsync(0, "expired or were truncated", import);
            await ExpectAsync(0, "Imported 0;", import);
            await using var moved = await At(to, partitions).OpenAsync(time: _clock);
            Assert.Equal(before, await AnswersAsync(moved));
        }
        _clock.Ahead += TimeSpan.FromDays(100);
        await using var book = await At("third", 1).OpenAsync(time: _clock);
        await Wait.UntilAsync(async () => (await book.ForTenant("north").ReadAsync<Sensor>("planned")).State?.Sum == 1002,
            "the timer fires");
        await Club.SendAsync(book.ForTenant("north"), new Measure("gone", 5));
        Assert.Equal(new Sensor(7), (await book.ForTenant("north").ReadAsync<Sensor>("gone")).State);
    }

    [Fact]
    public async Task Filtered_export_damaged_line_and_other_events_in_the_book_are_rejected()
    {
        await FillAsync(truncates: false);
        string[] export = ["export", "--book", _folder["old"], "--tenant", "north", "--to", _folder["file"]];
        string[] import = ["import", "jsonl", "--from", _folder["file"], "--book", _folder["used"]];
        await using (var used = await At("used", 1).OpenAsync())
            await Club.SendAsync(used.ForTenant("north"), new Measure("gone", 9));

        await ExpectAsync(0, "unless you export without filters", [.. export, "--type", "plant.measured"]);
        await ExpectAsync(2, "was expected", import);
        await ExpectAsync(0, "Wrote", export);
        await ExpectAsync(2, "already has other events in stream 'sensor/@tenant:north/gone'", import);
        File.WriteAllText(_folder["file"],
            File.ReadAllText(_folder["file"]).Replace("\"events\":1", "\"events\":0", StringComparison.Ordinal));
        await ExpectAsync(2, "its body is not what an export writes", import);
    }

    private static async Task ExpectAsync(int expected, string text, params string[] words)
    {
        var (code, output) = await ToolAsync(words);
        Assert.True(code == expected && output.Contains(text, StringComparison.Ordinal), $"{string.Join(' ', words)}: {code}: {output}");
    }

    private static async Task<string> AnswerAsync(Func<Task<object>> read)
    {
        try
        {
            return $"{await read()}";
        }
        catch (DaybookException e)
        {
            return $"{e.Code}";
        }
    }

    /// <returns>The answers of the old book.</returns>
    private async Task<List<string>> FillAsync(bool truncates)
    {
        var builder = At("old", truncates ? 1 : 2);
        await using (var first = await builder.OpenAsync(time: _clock))
            await SendAsync(first, [.. s_sensors[..^1].Select(sensor => new Measure(sensor, 1)), new Plan("planned", 90),
                new Compare("left", "right"), new Measure("gone", 1), new Measure("continued", 1), new Measure("planned", 1)]);
        _clock.Ahead += TimeSpan.FromDays(40);
        builder = truncates ? builder : builder.WithRetention(policies => policies.Category<Sensor>(Retention.For(TimeSpan.FromDays(30))));
        await using var book = await builder.OpenAsync(time: _clock);
        if (truncates)
            await Task.WhenAll(Enumerable.Range(0, 2200).Select(i => Club.SendAsync(book.ForTenant("south"), new Measure($"{i % 9}", 1))));
        await Wait.UntilAsync(async () =>
        {
            if (truncates)
                await book.Admin.TruncateAsync(default, new JournalOffset(1000));
            return (await AnswersAsync(book)).Count(answer => answer.EndsWith("events: Truncated", StringComparison.Ordinal)) == 5;
        }, "the first events are deleted");
        await SendAsync(book, [new Measure("continued", 10), new Measure("new", 10), new Compare("left", "new")]);
        return await AnswersAsync(book);
    }

    private async Task SendAsync(Book book, object[] commands)
    {
        foreach (var command in commands)
        {
            _times.Add(_clock.GetUtcNow());
            _clock.Ahead += TimeSpan.FromHours(1);
            await Club.SendAsync(book.ForTenant("north"), command);
            _clock.Ahead += TimeSpan.FromHours(1);
        }
        _times.Add(_clock.GetUtcNow());
    }

    private async Task<List<string>> AnswersAsync(Book book)
    {
        var (north, answers) = (book.ForTenant("north"), new List<string>());
        foreach (var key in s_sensors)
        {
            answers.Add($"{key} now: {await AnswerAsync(async () => await north.ReadAsync<Sensor>(key))}");
            answers.Add($"{key} events: {await AnswerAsync(async () => await north.Streams.ReadAsync(new($"sensor/{key}")).CountAsync())}");
            foreach (var (index, time) in _times.Index())
                answers.Add($"{key} at {index}: {await AnswerAsync(async () => await north.ReadAsOfAsync<Sensor>(key, time))}");
        }
        return answers;
    }

    private DaybookBuilder At(string name, int partitions) => new DaybookBuilder().UseEmbedded(_folder[name])
        .AddHandlers(typeof(PlantHandlers)).AddTimers()
        .Configure(options => (options.Partitions, options.CommandWindow, options.RecoveryPointEvery) = (partitions, 1000, 1000));
}
