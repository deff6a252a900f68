using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

/// <summary>The time of writing, in records and in the history of a consumer.</summary>
public sealed class WritingTimeTests
{
    private static readonly DateTimeOffset s_start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Imported_record_keeps_its_bytes_reaches_a_participant_and_shows_readers_the_original_time()
    {
        var (sent, stored, original) = (new RecordEncoder(256), new RecordEncoder(256), new DateTimeOffset(7, TimeSpan.Zero));
        var options = new CommandOptions { OriginalTime = original }.With("daybook.written", "5");
        new CommandHeader(default, TimeTicks: 12, options, Fingerprint: 0).Write(sent);
        var decoder = new RecordDecoder(sent.WrittenSpan);

        CommandHeader.Read(ref decoder).Write(stored);

        Assert.Equal(
            [.. new byte[16], 7, .. new byte[7], 32, 19, 0, 0, 0, 15, .. "daybook.written"u8, 2, .. "12"u8], stored.WrittenSpan.ToArray());
        decoder = new RecordDecoder(stored.WrittenSpan);
        var command = RecordedCommand.Read(ref decoder);
        Assert.Equal((original, 12L), (command.Metadata().Time, command.Stamp.UtcTicks));
        Assert.Null(command.Metadata().Headers);
        Assert.Equal(1, IndexedCommand.Of(command, default).Time - command.Stamp.ToUnixTimeMilliseconds());
    }

    [Theory]
    [InlineData(new[] { 0, 5, 20, 8 }, 1)]
    [InlineData(new[] { 0, 5, -60, 20 }, 1)]
    [InlineData(new[] { 0, 5, -60, 8, 20 }, 3)]
    [InlineData(new[] { 0, 5, 9999, 20 }, 1)]
    [InlineData(new[] { 0, 5, 9999, 8, 20 }, 3)]
    public void History_ends_at_its_last_point_that_is_known_to_be_in_time(int[] minutes, long expected)
    {
        var state = new ProgressState
        {
            Epoch = 0, History = [.. minutes.Select((minute, i) => ProgressHistory.Point(s_start.AddMinutes(minute), new(i)))],
        };

        Assert.Equal(expected, state.Before(s_start.AddMinutes(10), now: s_start.AddMinutes(30)).Next.Value);
    }

    [Fact]
    public void History_stays_fine_after_a_start_that_was_dated_years_ahead()
    {
        var state = ProgressState.StartingAt(default, default, s_start.AddYears(50));
        for (var day = 1; day <= 1000; day++)
            state = state.Advance(new JournalOffset(day), null, default, s_start.AddDays(day));

        Assert.InRange(state.History.Count, 2, 130);
        Assert.InRange(state.Before(s_start.AddDays(920.5), now: s_start.AddDays(1001)).Next.Value, 910, 920);
    }
}
