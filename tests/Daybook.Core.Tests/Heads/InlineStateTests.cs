using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.States;
using Daybook.Core.Tests.Subjects;

namespace Daybook.Core.Tests.Heads;

/// <summary>The streams are too short for snapshots, so a state that is not folded from its events comes from the index.</summary>
public sealed class InlineStateTests
{
    private readonly PagedBook _book = new();
    private int _upcasts;

    [Fact]
    public async Task State_is_used_by_its_own_fold_only_and_replaced_after_a_change()
    {
        await FillAsync(Release(1));

        Assert.Equal((3, 0), await ReadAsync(Release(1)));
        Assert.Equal((6, 3), await ReadAsync(Release(2)));
        Assert.Equal((6, 0), await ReadAsync(Release(2)));
        Assert.Equal((3, 3), await ReadAsync(Release(1)));
    }

    [Fact]
    public async Task Events_after_the_stored_state_are_folded_onto_it()
    {
        await FillAsync(Release(1));
        await using (var book = await Release(1).OpenAsync())
            await book.Send(new ChangedFoldTests.Hit("a"));

        Assert.Equal((4, 1), await ReadAsync(Release(1)));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task State_is_not_stored_without_snapshots_or_without_a_known_fold(bool hasSnapshots)
    {
        var release = Release(1).Configure(options => options.SnapshotEvery = hasSnapshots ? 200 : 0);
        if (hasSnapshots)
            release.BuildModel().Aggregate(typeof(ChangedFoldTests.Score)).Fold = FoldIdentity.Unknown;

        await FillAsync(release);

        Assert.Equal((3, 3), await ReadAsync(Release(1)));
    }

    [Fact]
    public async Task State_with_personal_data_is_never_stored()
    {
        var shop = new Shop();
        await using (var book = await shop.OpenAsync())
        {
            await book.Send(new Register("ann", "Annabelle", "Bonn"));
            var owner = book.OwnerOf(new PartitionMap(3).Of(Shop.Ann));
            await owner.Heads.FlushAsync();
            Assert.True(await owner.Heads.FindAsync([Shop.Ann.Value], default) is [{ Version: 1, State: null }]);
            await book.PersonalData.ForgetAsync(Shop.Ann);
        }

        await using var again = await shop.OpenAsync();

        Assert.Null((await again.ReadAsync<Customer>("ann")).State?.Name);
    }

    private static async Task FillAsync(DaybookBuilder release)
    {
        await using var book = await release.OpenAsync();
        for (var i = 0; i < 3; i++)
            await book.Send(new ChangedFoldTests.Hit("a"));
        await book.OwnerOf(default).Heads.FlushAsync();
    }

    private DaybookBuilder Release(int factor) =>
        _book.Builder().AddHandlers(typeof(Scoring)).AddUpcast<ChangedFoldTests.OldScored, ChangedFoldTests.Scored>(old =>
        {
            Interlocked.Increment(ref _upcasts);
            return new(old.Hits * factor);
        });

    private async Task<(int Points, int Folded)> ReadAsync(DaybookBuilder release)
    {
        await using var book = await release.OpenAsync();
        _upcasts = 0;
        var points = (await book.ReadAsync<ChangedFoldTests.Score>("a")).State!.Points;
        await book.OwnerOf(default).Heads.FlushAsync();
        return (points, _upcasts);
    }

    private static class Scoring
    {
        public static Decision Handle(ChangedFoldTests.Hit c, ChangedFoldTests.Score? score) =>
            Decision.Emit(new ChangedFoldTests.OldScored(1));
    }
}
