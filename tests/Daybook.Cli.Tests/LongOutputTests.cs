using System.CommandLine;
using System.Text.Json;
using Daybook.Cli.Progress;
using Daybook.Cli.Reports;
using Daybook.Cli.Streams;
using Daybook.Core.Operations;
using Daybook.Diagnostics;
using Daybook.Testing.Time;

namespace Daybook.Cli.Tests;

/// <summary>Commands that list more than fits in memory, or that run for long.</summary>
public sealed class LongOutputTests
{
    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web) { WriteIndented = true };

    [Theory]
    [InlineData(0)]
    [InlineData(100)]
    [InlineData(2345)]
    public async Task Streams_from_files_are_printed_as_one_sorted_list(int count)
    {
        StreamReport[] streams = [.. Enumerable.Range(0, count).Select(i => new StreamReport($"ü/{i * 7919 % count}", i, i % 8))];
        var expected = streams.OrderBy(each => each.Stream, StringComparer.Ordinal).ToArray();
        using var sorted = new SortedStreams(mostInMemory: 100);
        Array.ForEach(streams, sorted.Add);

        Assert.Equal(JsonSerializer.Serialize(expected, s_json) + Environment.NewLine, await PrintAsync(sorted, "--json"));
        Assert.Equal(await PrintAsync(expected), await PrintAsync(sorted));
    }

    [Fact]
    public async Task Command_without_a_terminal_prints_its_progress_in_lines()
    {
        var (time, counted, ended) = (new ManualTime(), new TaskCompletionSource(), new TaskCompletionSource<int>());
        using var output = new StringWriter();
        var running = ProgressLines.RunAsync(output, "entries", () => Task.FromResult(5000L), meter =>
        {
            meter.Add(1200);
            counted.SetResult();
            return ended.Task;
        }, time);

        await counted.Task;
        time.Advance(ProgressMeter.Interval);
        await time.NextTimerAsync();
        ended.SetResult(7);

        Assert.Equal(7, await running);
        Assert.Equal("In progress: 1,200 of about 5,000 entries.", output.ToString().Trim());
    }

    private static async Task<string> PrintAsync(IReadOnlyCollection<StreamReport> rows, params string[] arguments)
    {
        var report = new Report<StreamReport>(("stream", each => each.Stream), ("version", each => each.Version));
        var command = new Command("list");
        report.AddTo(command);
        using var output = new StringWriter();
        var words = command.Parse(arguments);
        words.InvocationConfiguration.Output = output;
        await report.WriteAsync(words, rows);
        return output.ToString();
    }
}
