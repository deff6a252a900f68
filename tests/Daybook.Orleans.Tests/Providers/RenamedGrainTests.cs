using Daybook.Embedded;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Storage;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>A release has another grain class in place of one that has stored its state.</summary>
public sealed class RenamedGrainTests
{
    [Fact]
    public async Task Replaced_grain_type_is_reported_at_each_start_until_it_is_accepted()
    {
        using var folder = new TemporaryFolder();
        Assert.Empty(await WarningsAsync(folder, without: typeof(TwinNoteGrain)));
        var warning = Assert.Single(await WarningsAsync(folder, without: typeof(NoteGrain)));
        Assert.Contains("\"note/note/Default\" has become", warning, StringComparison.Ordinal);
        Assert.Single(await WarningsAsync(folder, without: typeof(NoteGrain)));
        Assert.Empty(await WarningsAsync(folder, without: typeof(NoteGrain), accepted: warning.Split('"')[^2]));
    }

    private static async Task<List<string>> WarningsAsync(TemporaryFolder folder, Type without, string accepted = "none")
    {
        await using var silos = new GrainSilos();
        await silos.AddAsync(
            book => book.UseEmbedded(folder.Path).AcceptShape("grains", accepted),
            silo => silo.Services.PostConfigure<GrainTypeOptions>(options => options.Classes.Remove(without)));
        await silos.Get<IGrainStorage>().WriteStateAsync("note", GrainId.Create("note", $"{Guid.NewGuid()}"), new GrainState<Note>(new()));
        return [.. silos.Log.Lines.Where(line => line.Contains("AcceptShape", StringComparison.Ordinal))];
    }
}
