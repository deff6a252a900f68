using System.Diagnostics.Metrics;
using Daybook.Dashboard.History;
using Daybook.Testing.Time;

namespace Daybook.Dashboard.Tests;

/// <summary>Every dashboard of the process listens to the metric, so these tests run alone.</summary>
[Collection(nameof(ProcessMetrics))]
public sealed class CommandHistoryTests : IDisposable
{
    private const string Book = "history";

    private readonly ManualTime _time = new();
    private readonly Meter _meter = new("Daybook");
    private readonly Histogram<double> _durations;
    private readonly CommandHistory _history;

    public CommandHistoryTests()
    {
        _durations = _meter.CreateHistogram<double>("daybook.command.duration");
        _history = new CommandHistory(_time, Book);
    }

    public void Dispose()
    {
        _history.Dispose();
        _meter.Dispose();
    }

    [Fact]
    public void Whole_seconds_have_the_outcomes_and_latency_of_this_book()
    {
        foreach (var (outcome, milliseconds) in new[] { ("accepted", 9), ("accepted", 1), ("rejected", 2), ("conflict", 3), ("Closed", 4) })
            Record(outcome, milliseconds);
        Record("accepted", book: "another");
        Advance(2);
        Record("accepted");

        Assert.Equal([[2, 2, 1, 3, 9], [0, 0, 0, 0, 0]], _history.Read().Seconds);
    }

    [Fact]
    public void Only_the_last_three_minutes_are_kept()
    {
        Record("accepted");
        Advance(CommandHistory.KeptSeconds);
        Assert.Equal(1, _history.Read().Seconds[0]![0]);

        Advance(100_000);

        Assert.Equal(new double[CommandHistory.KeptSeconds], _history.Read().Seconds.Select(second => second![0]));
    }

    [Fact]
    public void Busy_process_is_not_listened_to_for_a_while()
    {
        for (var i = 0; i < CommandHistory.BusyRate; i++)
            Record("accepted");
        Advance(1);
        Assert.Equal((true, false), (_durations.Enabled, _history.Read().HasPaused));

        for (var i = 0; i <= CommandHistory.BusyRate; i++)
            Record("accepted");
        Advance(CommandHistory.PauseSeconds - 1);
        Assert.Equal((false, true), (_durations.Enabled, _history.Read().HasPaused));

        Advance(2);
        Record("accepted");
        Advance(1);
        Assert.Equal(
            [CommandHistory.BusyRate, .. new double?[CommandHistory.PauseSeconds + 1], 1],
            _history.Read().Seconds.Select(second => second?[0]));
    }

    [Fact]
    public void Rejections_are_counted_by_type_and_the_oldest_type_is_dropped()
    {
        for (var i = 0; i <= CommandHistory.MaxRejections; i++)
        {
            Record("rejected", command: $"C{i}");
            Advance(1);
        }
        Record("rejected", command: "C7");
        Record("accepted", command: "C7");

        var rejections = _history.Read().Rejections;

        Assert.Equal(new RejectionRow("C7", "rejected", 2, _time.GetUtcNow()), rejections[0]);
        Assert.Equal((CommandHistory.MaxRejections, "C1"), (rejections.Length, rejections[^1].Command));
    }

    [Fact]
    public async Task Stopped_application_no_longer_listens()
    {
        _history.Dispose();
        await using var shop = await RunningShop.StartAsync();
        Assert.True(_durations.Enabled);

        await shop.CloseAsync();

        Assert.False(_durations.Enabled);
    }

    private void Advance(int seconds) => _time.Advance(TimeSpan.FromSeconds(seconds));

    private void Record(string outcome, int milliseconds = 1, string command = "Order", string book = Book) => _durations.Record(
        milliseconds / 1000.0, new("daybook.command", command), new("daybook.outcome", outcome), new("daybook.book", book));
}
