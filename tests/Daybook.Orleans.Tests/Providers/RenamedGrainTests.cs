using Daybook.Embedded;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Storage;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>A release has another grain class in place of one that has stored its state.</summary>
public sealed class RenamedGrainTests
{
    [Fact]
    public async Task Replaced_grain_type_is_refused_until_it_is_accepted_and_a_rollback_is_not()
    {
        using var folder = new TemporaryFolder();
        await StartAsync(folder, without: typeof(TwinNoteGrain), writes: true);

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(folder, without: typeof(NoteGrain)));

        var message = refused.GetBaseException().Message;
        Assert.Contains("'note/note/Default' is gone", message, StringComparison.Ordinal);
        await StartAsync(folder, without: typeof(NoteGrain), accepted: message.Split('"')[^2]);
        await StartAsync(folder, without: typeof(TwinNoteGrain));
        await StartAsync(folder, without: typeof(NoteGrain));
    }

    [Fact]
    public async Task Grain_type_that_has_stored_nothing_can_be_replaced()
    {
        using var folder = new TemporaryFolder();
        await StartAsync(folder, without: typeof(TwinNoteGrain));
        Assert.Null(await Record.ExceptionAsync(() => StartAsync(folder, without: typeof(NoteGrain))));
    }

    private static async Task StartAsync(TemporaryFolder folder, Type without, bool writes = false, string accepted = "none")
    {
        await using var silos = new GrainSilos();
        await silos.AddAsync(
            book => book.UseEmbedded(folder.Path).AcceptShape("grains", accepted),
            silo => silo.Services.PostConfigure<GrainTypeOptions>(options => options.Classes.Remove(without)));
        var storage = silos.Get<IGrainStorage>();
        var grain = GrainId.Create("note", "a");
        var state = new GrainState<Note>(new());
        await (writes ? storage.WriteStateAsync("note", grain, state) : storage.ReadStateAsync("note", grain, state));
    }
}
