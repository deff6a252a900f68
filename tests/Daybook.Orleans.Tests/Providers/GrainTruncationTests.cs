namespace Daybook.Orleans.Tests.Providers;

[Soak]
public sealed class GrainTruncationTests
{
    [Fact]
    public async Task Truncation_keeps_a_persistent_state_and_is_rejected_once_there_is_a_journaled_grain()
    {
        await using var silos = new GrainSilos();
        await silos.AddAsync(book => book.UseMemory().Configure(options => (options.Partitions, options.CommandWindow) = (1, 1000))
            .Setup.Adjust(seams => seams with { Limits = limits => limits with { LedgerBytes = 10_000, RecoveryPointEvery = 300 } }));
        var (note, tally) = (silos.Grains.GetGrain<ISingleNoteGrain>("kept"), silos.Grains.GetGrain<ITallyGrain>("kept"));
        await note.WriteAsync(new Note { Text = "first" });
        await TruncateBeyondAsync(silos.Book, default);
        var stream = GrainStreams.StateOf(note.GetGrainId(), "note");
        Assert.NotNull((await silos.Book.ReadAsync<StoredGrainState>(GrainStreams.KeyOf(stream))).State?.Data);

        await tally.RaiseAsync([new Added(2)]);
        var first = await silos.Book.Streams.ReadAsync(GrainStreams.LogOf(tally.GetGrainId())).SingleAsync();
        var error = await Assert.ThrowsAsync<DaybookException>(() => TruncateBeyondAsync(silos.Book, first.Position.Offset));

        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(first.Stream.Value, error.Message, StringComparison.Ordinal);
        Assert.Single(await tally.EventsAsync(0, 1));
    }

    private static Task TruncateBeyondAsync(IDaybook book, JournalOffset offset) => Wait.UntilAsync(
        async () =>
        {
            EventData[] events = [new("other", "{}"u8.ToArray())];
            var outcomes = await Task.WhenAll(Enumerable.Range(0, 300).Select(_ =>
                book.Streams.AppendAsync(new StreamId("other/1"), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid())).AsTask()));
            return await book.TruncateAsync(default, ((Outcome.Accepted)outcomes[^1]).Position.Offset) > offset;
        },
        "the journal is truncated");
}
