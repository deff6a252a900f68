using System.Text;
using Daybook.Core.Log;
using static Daybook.Core.Tests.Reactions.PauseTests;

namespace Daybook.Core.Tests.Reactions;

public sealed class RewindTests
{
    private const string Charge = ProgressBook.Reaction;

    [Theory, InlineData("resume"), InlineData("restart"), InlineData("crash"), InlineData("lose the sink")]
    public void Rewind_to_a_time_repeats_what_its_preview_counts(string then) => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.WaitAsync(600);
        var time = book.Book.Time.GetUtcNow();
        await book.OrderAsync(2);
        await book.IgnoreAsync();
        await book.OrderAsync(3);
        Assert.Equal(2, (await book.Book.Admin.PreviewRewindAsync("charge", time)).Events);
        await book.Book.Admin.PauseConsumerAsync(Charge);
        await book.OrderAsync(4);

        var preview = await book.Book.Admin.PreviewRewindAsync("charge", time);
        await book.Book.Admin.RewindReactionAsync(preview);
        await book.Book.Admin.RewindReactionAsync(preview);
        await book.WaitAsync(10);
        await (then == "crash" ? book.CrashAsync() : Task.CompletedTask);
        book.Sink = then == "lose the sink" ? new() : book.Sink;
        await (then == "resume" ? Task.CompletedTask : book.OpenAsync());
        await book.Book.Admin.ResumeConsumerAsync(Charge);
        await book.IgnoreAsync();
        await book.CrashAsync();
        await book.OpenAsync();

        Assert.Equal((2, false), (preview.Events, preview.IsTruncated));
        Assert.Equal([1, 2, 3, 2, 3, 4], book.Charged);
    });

    [Fact]
    public void Restart_in_the_middle_of_the_repetition_continues_it() => ProgressBook.Run(async book =>
    {
        await RewoundAsync(book);
        book.IsServiceDown = true;
        await book.Book.Admin.ResumeConsumerAsync(Charge);
        await book.WaitAsync(10);

        await book.CrashAsync();
        book.IsServiceDown = false;
        await book.OpenAsync();
        await book.WaitAsync(10);

        Assert.Equal([1, 2, 1, 2], book.Charged);
        Assert.Null((await book.Book.Storage.Value!.Progress.ReadAsync(Charge, default, default))!.RepeatsUntil);
    });

    [Theory, InlineData(false, false), InlineData(true, false), InlineData(false, true), InlineData(true, true)]
    public void Rewind_stops_at_the_start_of_the_reaction_unless_asked(bool byPosition, bool asks) => ProgressBook.Run(async book =>
    {
        await book.OpenAsync(reacts: false);
        await book.OrderAsync(1);
        await book.OpenAsync();
        await book.OrderAsync(2);
        var admin = book.Book.Admin;
        await admin.PauseConsumerAsync(Charge);

        var preview = await (byPosition ? admin.PreviewRewindAsync("charge", default(Position), asks)
            : admin.PreviewRewindAsync("charge", DateTimeOffset.MinValue, asks));
        await admin.RewindReactionAsync(preview);
        await admin.ResumeConsumerAsync(Charge);
        await book.IgnoreAsync();

        int[] charged = asks ? [2, 1, 2] : [2, 2];
        Assert.Equal(charged, book.Charged);
        Assert.Equal(charged.Length - 1, preview.Events);
    });

    [Fact]
    public void Skipped_event_stays_out_of_a_rewind_after_a_restart() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        book.IsServiceDown = true;
        await book.OrderAsync(2);
        var skipped = await book.Book.Streams.ReadAllAsync().LastAsync();
        book.Book.Projections.Skip(Charge, skipped.Recorded.Position);
        await book.WaitAsync(10);
        book.IsServiceDown = false;
        await book.OrderAsync(3);
        await book.OpenAsync();

        await book.Book.Admin.PauseConsumerAsync(Charge);
        await book.Book.Admin.RewindReactionAsync(await book.Book.Admin.PreviewRewindAsync("charge", DateTimeOffset.MinValue));
        await book.Book.Admin.ResumeConsumerAsync(Charge);
        await book.IgnoreAsync();

        Assert.Equal([1, 3, 1, 3], book.Charged);
        Assert.Equal($$"""{"format":1,"ids":["{{SkippedEvents.IdOf("charge", skipped.Recorded):N}}"]}""",
            Encoding.UTF8.GetString((await book.Records.ReadAsync("features/skipped.charge"))!.Value.Span));
    });

    [Fact]
    public void Skipped_events_are_all_kept_however_many_there_are() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        var stored = book.Book.Storage.Value!;
        Guid[] ids = [.. Enumerable.Range(0, 3200).Select(number => CommandId.From("skip", $"{number}").Value)];

        foreach (var some in (Guid[][])[ids[..1500], ids[1400..1501], ids])
            await SkippedEvents.AddAsync(stored, "charge", some, default);

        Assert.Equal([.. ids], await SkippedEvents.ReadAsync(stored, "charge", default));
        Assert.Equal($$"""{"format":1,"ids":["{{string.Join("\",\"", ids[3000..].Select(id => $"{id:N}"))}}"]}""",
            Encoding.UTF8.GetString((await book.Records.ReadAsync("features/skipped2.charge"))!.Value.Span));
        await SkippedEvents.ClearAsync(stored, "charge", default);
        Assert.Empty(await SkippedEvents.ReadAsync(stored, "charge", default));
        Assert.Null(await book.Records.ReadAsync("features/skipped2.charge"));
    });

    [Fact]
    public void Retention_keeps_the_events_to_repeat() => ProgressBook.Run(async book =>
    {
        await RewoundAsync(book);

        await AssertRefusedAsync(ErrorCode.InvalidArgument, "paused", book.SettleAsync);
    });

    [Fact]
    public void Bad_input_names_the_remedy_and_moves_nothing() => ProgressBook.Run(async book =>
    {
        await book.OpenAsync();
        await book.OrderAsync(1);
        var admin = book.Book.Admin;
        var early = await admin.PreviewRewindAsync("charge", DateTimeOffset.MinValue);

        await AssertRefusedAsync(ErrorCode.InvalidArgument, "PauseConsumerAsync", () => admin.RewindReactionAsync(early).AsTask());
        await book.OrderAsync(2);
        await admin.PauseConsumerAsync(Charge);
        await AssertRefusedAsync(ErrorCode.InvalidArgument, "since the preview", () => admin.RewindReactionAsync(early).AsTask());
        await AssertRefusedAsync(ErrorCode.UnknownType, Charge, () => admin.PreviewRewindAsync("chrage", default(Position)).AsTask());
        foreach (var position in (Position[])[new(default, new(99)), new(default, new(-1)), new(new(1), default)])
            await AssertRefusedAsync(ErrorCode.InvalidArgument, "", () => admin.PreviewRewindAsync("charge", position).AsTask());
        var future = await admin.PreviewRewindAsync("charge", DateTimeOffset.MaxValue);
        await admin.RewindReactionAsync(future);
        await admin.ResumeConsumerAsync(Charge);
        await book.IgnoreAsync();

        Assert.Equal(0, future.Events);
        Assert.Equal([1, 2], book.Charged);
    });

    [Fact]
    public void Rewind_ends_at_a_truncation() => ProgressBook.Run(async book =>
    {
        book.Adding = builder => builder.Configure(options => options.RecoveryPointEvery = options.CommandWindow = 1000);
        await book.OpenAsync();
        await book.OrderAsync(1);
        await book.OpenAsync();
        var end = book.Book.Partitions[0].Head!.Value;
        await book.OrderAsync(2);
        for (var i = 0; i < 2100; i++) // only records before a recovery point can be truncated
            await book.IgnoreAsync();
        await book.WaitAsync(10);
        var admin = book.Book.Admin;
        await admin.PauseConsumerAsync(Charge);
        var whole = await admin.PreviewRewindAsync("charge", DateTimeOffset.MinValue);
        Assert.InRange((await admin.TruncateAsync(default, end)).Value, 1, end.Value);

        await AssertRefusedAsync(ErrorCode.Truncated, "Preview", () => admin.RewindReactionAsync(whole).AsTask());
        await AssertRefusedAsync(ErrorCode.Truncated, "Preview", () => admin.PreviewRewindAsync("charge", default(Position)).AsTask());
        var rest = await admin.PreviewRewindAsync("charge", DateTimeOffset.MinValue);
        await admin.RewindReactionAsync(rest);
        await admin.ResumeConsumerAsync(Charge);
        await book.OrderAsync(3);

        Assert.Equal((2, 1, true), (whole.Events, rest.Events, rest.IsTruncated));
        Assert.Equal([1, 2, 2, 3], book.Charged);
    });

    [Fact]
    public void Rewound_progress_has_its_golden_bytes_and_a_copy_does_not_adopt_the_sinks()
    {
        var now = DateTimeOffset.FromUnixTimeSeconds(1767225600);
        var rewound = ProgressState.StartingAt(default, new(6), now).Rewind(new(10), new(42), new(7), now.AddMinutes(1));

        Assert.Equal("""{"format":1,"epoch":7,"history":[[1767225601,0],[1767225661,10]],"repeatsUntil":42}""",
            Encoding.UTF8.GetString(rewound.ToBytes()));
        Assert.Equal([10, 43], [AdoptedFrom(42), AdoptedFrom(43)]);

        long AdoptedFrom(long sink) => ProgressState.Parse(Assert.Single(
            ProgressCopies.Adopt([new(ProgressBook.Key, rewound.ToBytes(), 0)], [new(Charge, new(default, new(sink)))], now))).Next.Value;
    }

    private static async Task RewoundAsync(ProgressBook book)
    {
        await book.OpenAsync();
        await book.OrderAsync(1, 2);
        await book.Book.Admin.PauseConsumerAsync(Charge);
        await book.Book.Admin.RewindReactionAsync(await book.Book.Admin.PreviewRewindAsync("charge", default(Position)));
    }
}
