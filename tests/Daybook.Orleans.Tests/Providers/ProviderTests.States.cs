using Daybook.Servers.Debian;
using Orleans.Storage;
using Orleans.Transactions;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>The behaviors that Orleans expects of a storage provider.</summary>
public abstract partial class ProviderTests
{
    private IGrainStorage Storage => Silos.Get<IGrainStorage>();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Missing_state_is_read_and_cleared_as_a_new_one_without_an_etag()
    {
        var (grain, read, cleared) = ((await NoteAsync()).GetGrainId(), StateOf("stale", null), StateOf("stale", null));

        await Storage.ReadStateAsync("a", grain, read);
        await Storage.ClearStateAsync("a", grain, cleared);

        Assert.All([read, cleared], state => Assert.Equal((null, null, false), Parts(state)));
        Assert.Empty(await ReadAsync(GrainStreams.StateOf(grain, "a")));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task State_that_holds_personal_data_is_refused()
    {
        var grain = (await NoteAsync()).GetGrainId();
        var state = new GrainState<List<TallyEvent>>([new Added(1), new Signed("Ada")]);

        var refused = await Assert.ThrowsAsync<DaybookException>(() => Storage.WriteStateAsync("a", grain, state));

        Assert.Contains("Signed.Name' is marked as personal data", refused.Message, StringComparison.Ordinal);
        Assert.Empty(await ReadAsync(GrainStreams.StateOf(grain, "a")));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Every_write_and_clear_changes_the_etag_to_the_version_of_the_stream()
    {
        var (grain, state) = ((await NoteAsync()).GetGrainId(), StateOf("Привет", null));

        await StepAsync(Storage.WriteStateAsync, "Привет", "1");
        await StepAsync(Storage.WriteStateAsync, "Привет", "2");
        await StepAsync(Storage.ClearStateAsync, null, "3");
        await StepAsync(Storage.ClearStateAsync, null, "4");
        state.State!.Text = "again";
        await StepAsync(Storage.WriteStateAsync, "again", "5");

        Assert.Equal((null, null, false), await StoredAsync(grain, "b"));

        async Task StepAsync(Func<string, GrainId, IGrainState<Note>, Task> step, string? text, string etag)
        {
            await step("a", grain, state);
            Assert.Equal((text, etag, text is not null), Parts(state));
            Assert.Equal(Parts(state), await StoredAsync(grain, "a"));
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Cleared_state_that_is_cleared_without_an_etag_can_be_written()
    {
        var (grain, first, second) = ((await NoteAsync()).GetGrainId(), StateOf("first", null), StateOf("second", null));
        await Storage.WriteStateAsync("a", grain, first);
        await Storage.ClearStateAsync("a", grain, first);

        await Storage.ClearStateAsync("a", grain, second);
        await Storage.WriteStateAsync("a", grain, second);

        Assert.Equal((null, "3", true), await StoredAsync(grain, "a"));
    }

    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(null)]
    [InlineData("1")]
    [InlineData("3")]
    [InlineData("W/\"of another store\"")]
    public async Task Write_or_clear_with_a_wrong_etag_changes_nothing(string? etag)
    {
        var (grain, state) = ((await NoteAsync()).GetGrainId(), StateOf("latest", null));
        await Storage.WriteStateAsync("a", grain, state);
        await Storage.WriteStateAsync("a", grain, state);

        var refused = await Assert.ThrowsAsync<InconsistentStateException>(() => Storage.WriteStateAsync("a", grain, StateOf("x", etag)));
        await Assert.ThrowsAsync<InconsistentStateException>(() => Storage.ClearStateAsync("a", grain, StateOf("x", etag)));

        Assert.Equal(("2", etag), (refused.StoredEtag, refused.CurrentEtag));
        Assert.Equal(("latest", "2", true), await StoredAsync(grain, "a"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task States_of_many_grains_with_any_kind_of_key_are_written_in_parallel()
    {
        await StartAsync();
        var type = GrainType.Create(NewKey());
        IdSpan[] keys =
        [
            GrainIdKeyExtensions.CreateIntegerKey(-7), GrainIdKeyExtensions.CreateGuidKey(Guid.NewGuid(), "more"), new([0xFF, 0]),
            .. ((string[])["a/b", "a%2Fb", " a ", "A", "a", "\n", "😀"]).Select(IdSpan.Create),
        ];

        await Task.WhenAll(keys.Select(async (key, index) =>
        {
            var (grain, state) = (GrainId.Create(type, key), StateOf($"{index}", null));
            for (var version = 1; version <= 3; version++)
            {
                await Storage.WriteStateAsync("a", grain, state);
                Assert.Equal(($"{index}", $"{version}", true), await StoredAsync(grain, "a"));
            }
            Assert.Equal(grain, GrainStreams.GrainOf((await ReadAsync(GrainStreams.StateOf(grain, "a")))[0]));
        }));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Next_activation_has_the_state_with_its_grain_references()
    {
        var (note, next) = (await NoteAsync(), await NoteAsync());
        await next.WriteAsync(new Note { Text = "second" });
        await note.WriteAsync(new Note { Text = "first", Next = next });
        await note.ChangeAsync("changed");
        await note.DeactivateAsync();

        var read = await note.ReadAsync();

        Assert.Equal(("changed", "second"), (read.Text, (await read.Next!.ReadAsync()).Text));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Transactions_of_Orleans_commit_and_abort_on_the_storage()
    {
        var grains = (await StartAsync()).Grains;
        var (from, to) = (grains.GetGrain<ITillGrain>(NewKey()), grains.GetGrain<ITillGrain>(NewKey()));
        await from.ChangeAsync(10);

        await from.PayAsync(to, 3);
        await Assert.ThrowsAnyAsync<OrleansTransactionAbortedException>(() => from.PayAsync(to, 8));
        await Task.WhenAll(from.DeactivateAsync(), to.DeactivateAsync());

        Assert.Equal((7, 3), (await from.ChangeAsync(0), await to.ChangeAsync(0)));
        Assert.NotEmpty(await ReadAsync(GrainStreams.StateOf(to.GetGrainId(), "till")));
    }

    private static GrainState<Note> StateOf(string text, string? etag) => new(new Note { Text = text }, etag) { RecordExists = true };

    private static (string? Text, string? ETag, bool Exists) Parts(GrainState<Note> state) =>
        (state.State!.Text, state.ETag, state.RecordExists);

    private async Task<(string?, string?, bool)> StoredAsync(GrainId grain, string name)
    {
        var state = StateOf("stale", "77");
        await Storage.ReadStateAsync(name, grain, state);
        return Parts(state);
    }
}
