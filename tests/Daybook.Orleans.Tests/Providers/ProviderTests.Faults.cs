using Daybook.Servers.Debian;
using Orleans.Storage;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>Faults and bad input.</summary>
public abstract partial class ProviderTests
{
    [SkippableFact(typeof(MissingToolException))]
    public async Task Of_two_activations_at_one_version_only_one_writes()
    {
        var (grains, gate) = ((await StartAsync()).Grains, Silos.Get<Gate>());
        var (tally, note) = (grains.GetGrain<ITwinTallyGrain>(NewKey()), grains.GetGrain<ITwinNoteGrain>(NewKey()));

        var raising = await gate.HoldAsync(() => tally.TryRaiseAsync([new Added(1)], waitsAtGate: true));
        Assert.Equal([true], await tally.TryRaiseAsync([new Added(2)]));
        gate.Open();
        Assert.Equal([false], await raising);
        Assert.Equal(TallyView.Settled(2, 1), await tally.ViewAsync());

        var writing = await gate.HoldAsync(() => note.WriteAsync(new Note { Text = "late" }, waitsAtGate: true));
        Assert.Equal("1", await note.WriteAsync(new Note { Text = "first" }));
        gate.Open();
        await Assert.ThrowsAsync<InconsistentStateException>(() => writing);
        Assert.Equal(("first", "1", true), await StoredAsync(note.GetGrainId(), "note"));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Lost_acknowledgements_double_no_event_and_no_write(bool isCommandForgotten)
    {
        var (tally, note) = (await TallyAsync(), await NoteAsync());
        Lossy.Forgets = isCommandForgotten;

        Lossy.LoseNext(3);
        await tally.RaiseAsync([new Added(5)]);
        Lossy.LoseNext(3);
        Assert.Equal("1", await note.WriteAsync(new Note { Text = "once" }));

        Assert.Equal(TallyView.Settled(5, 1), await tally.ViewAsync(refreshes: true));
        Assert.True(await tally.ActivationAsync() is { Issues: > 0, Resolved: 1 });
        Assert.Single(await ReadAsync(GrainStreams.StateOf(note.GetGrainId(), "note")));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Ids_that_differ_only_beyond_the_length_of_a_stream_name_stay_apart()
    {
        var start = NewKey() + string.Concat(Enumerable.Repeat("ü😀/", 500));
        foreach (var end in (int[])[1, 2])
        {
            var (tally, note) = (await TallyAsync(start + end), await NoteAsync(start + end));
            await tally.RaiseAsync(Ones(GrainSilos.SnapshotEvery * end));
            await note.WriteAsync(new Note { Text = $"{end}" });
            await Task.WhenAll(tally.DeactivateAsync(), note.DeactivateAsync());

            Assert.Equal((GrainSilos.SnapshotEvery * end, $"{end}"), ((await tally.ViewAsync()).Sum, (await note.ReadAsync()).Text));
            Assert.Equal(tally.GetGrainId(), GrainStreams.GrainOf((await ReadAsync(GrainStreams.LogOf(tally.GetGrainId())))[0]));
            Assert.Equal(note.GetGrainId(), GrainStreams.GrainOf((await ReadAsync(GrainStreams.StateOf(note.GetGrainId(), "note")))[0]));
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Event_or_state_that_is_too_large_fails_its_call_and_the_grain_goes_on()
    {
        var (tally, note, text) = (await TallyAsync(), await NoteAsync(), new string('x', GrainSilos.MaxRecordBytes));

        await FailsAsync(ErrorCode.TooLarge, "MaxRecordBytes", () => tally.RaiseAsync([new Added(1), new Added(2, text)]));
        await FailsAsync(ErrorCode.TooLarge, "MaxRecordBytes", () => note.WriteAsync(new Note { Text = text }));

        await tally.RaiseEachAsync([.. Enumerable.Repeat(new Added(1, text[..(text.Length / 3)]), 5)]);
        Assert.Equal(TallyView.Settled(5, 5), await tally.ViewAsync(refreshes: true));
        Assert.Equal("1", await note.WriteAsync(new Note { Text = "small" }));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Append_that_only_the_partition_refuses_fails_its_call_and_ends_the_activation()
    {
        // The event fits into a record, but not together with the header that holds the grain's id.
        var tally = await TallyAsync(NewKey() + new string('k', 2000));
        await tally.RaiseAsync([new Added(1)]);

        var error = await Assert.ThrowsAsync<DaybookException>(
            () => tally.RaiseAsync([new Added(2, new string('x', GrainSilos.MaxRecordBytes - 1000))]));

        Assert.Contains("MaxRecordBytes", error.Message, StringComparison.Ordinal);
        await tally.RaiseAsync([new Added(4)]);
        Assert.Equal(TallyView.Settled(5, 2), await tally.ViewAsync());
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Event_or_state_that_does_not_survive_serialization_fails_its_call()
    {
        var (tally, note) = (await TallyAsync(), await NoteAsync());

        await FailsAsync(ErrorCode.InvalidArgument, "'Secretive._secret'", () => tally.RaiseAsync([new Added(1), Secretive.Of(7)]));
        await FailsAsync(ErrorCode.InvalidArgument, "'Note.Hidden._secret'", () => note.WriteAsync(new Note { Hidden = Secretive.Of(7) }));

        Assert.Equal(TallyView.Settled(0, 0), await tally.ViewAsync(refreshes: true));
        Assert.Equal((null, null, false), await StoredAsync(note.GetGrainId(), "note"));
    }

    protected static async Task FailsAsync(ErrorCode code, string words, Func<Task> call)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(call);
        var cause = Assert.IsType<DaybookException>(error as DaybookException ?? error.InnerException);
        Assert.Contains(words, error.Message, StringComparison.Ordinal);
        Assert.Equal(code, cause.Code);
    }
}
