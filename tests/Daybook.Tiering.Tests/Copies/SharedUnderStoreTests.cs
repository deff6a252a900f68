using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Copies;

/// <summary>A book and a copy of its folder share an under-store, and nobody has told Daybook.</summary>
[Slow]
public sealed class SharedUnderStoreTests : IAsyncLifetime
{
    private const int Fills = 2100;
    private readonly CopiedBooks _books = new();
    private string[] _shared = [];

    public async Task InitializeAsync()
    {
        await _books.RunAsync("production", Fills);
        _books.Copy("production", "staging");
        _shared = _books.Objects;
        Assert.NotEmpty(_shared);
    }

    [Fact]
    public async Task K10_both_offload_the_same_ledger_ids_and_keep_all_events()
    {
        foreach (var name in (string[])["production", "staging", "production"])
            await _books.RunAsync(name, 1100);
        Assert.Equal(Fills + 2200, await _books.CountAsync("production"));
        Assert.Equal(Fills + 1100, await _books.CountAsync("staging"));
    }

    [Fact]
    public async Task K10_copy_that_truncates_deletes_only_what_it_has_uploaded()
    {
        await _books.RunAsync("staging", 1100);
        var own = _books.Objects.Except(_shared).ToList();
        await _books.RunAsync("staging", Fills, truncates: true);
        Assert.All(_shared, file => Assert.True(File.Exists(file)));
        Assert.Contains(own, file => !File.Exists(file));
        Assert.Equal(Fills, await _books.CountAsync("production"));
        Assert.Contains(_books.Log.Lines, line => line.Contains("run 'daybook copy separate'", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task K10_original_deletes_what_the_copy_reads_only_when_the_copy_has_truncated_or_gone(bool copyTruncates)
    {
        await _books.RunAsync("staging");
        await _books.RunAsync("production", Fills, truncates: true);
        Assert.Equal(Fills, await _books.CountAsync("staging"));
        Assert.Contains(_books.Log.Lines, line => line.Contains("a copy of this book still reads them", StringComparison.Ordinal));

        if (copyTruncates)
            await _books.RunAsync("staging", Fills, truncates: true);
        else
            _books.Time.Advance(TimeSpan.FromDays(7));
        await _books.RunAsync("production");
        Assert.DoesNotContain(_shared, File.Exists);
    }

    [Fact]
    public async Task K10_renamed_folder_still_owns_its_objects()
    {
        Directory.Move(_books.Folder["production"], _books.Folder["renamed"]);
        await _books.RunAsync("renamed", Fills, truncates: true);
        Assert.DoesNotContain(_shared, File.Exists);
        Assert.Empty(_books.Log.Lines);
    }

    [Fact]
    public async Task K10_copy_that_replaces_the_original_deletes_its_objects_once_it_has_adopted_them()
    {
        await _books.RunAsync("staging", Fills, truncates: true);
        await using var book = await _books.Tiered("staging").OpenAsync();
        Assert.True(await _books.Tiers.AdoptAsync(default));
        Assert.DoesNotContain(_shared, File.Exists);
        Assert.False(await _books.Tiers.AdoptAsync(default));
    }

    [Fact]
    public async Task K10_root_of_an_earlier_release_goes_to_the_first_book_that_runs()
    {
        File.Delete(Assert.Single(Directory.GetFiles(_books.Folder["under"], "*+owner")));
        await _books.RunAsync("production");
        await _books.RunAsync("staging", Fills, truncates: true);
        Assert.Equal(Fills, await _books.CountAsync("production"));
        await _books.RunAsync("production", Fills, truncates: true);
        Assert.DoesNotContain(_shared, File.Exists);
    }

    public Task DisposeAsync()
    {
        _books.Dispose();
        return Task.CompletedTask;
    }
}
