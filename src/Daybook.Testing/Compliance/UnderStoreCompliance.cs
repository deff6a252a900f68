using Daybook.Tiering;

namespace Daybook.Testing.Compliance;

/// <summary>
/// The tests that every <see cref="IUnderStore"/> (storage for older events and backups) must pass. Derive from this class to test your
/// own.
/// </summary>
public abstract class UnderStoreCompliance : ComplianceSuite
{
    /// <summary>
    /// Opens the object store under test. The first call in each test must return an empty store. The suite does not dispose of it.
    /// </summary>
    protected abstract ValueTask<IUnderStore> OpenStoreAsync();

    /// <summary>
    /// Override this to simulate a process crash and return the reopened object store. By default it returns null, which means that the
    /// store's data does not survive a restart.
    /// </summary>
    /// <param name="store">The under-store as it was opened.</param>
    protected virtual ValueTask<IUnderStore?> RestartAsync(IUnderStore store) => ValueTask.FromResult<IUnderStore?>(null);

    /// <summary>Checks that any byte range of an object reads back unchanged.</summary>
    public async Task Object_is_read_in_any_part()
    {
        var store = await OpenStoreAsync();
        var content = Bytes(1, 300_000);
        await store.PutAsync("a/b/1", content);
        await ExpectAsync(store, "a/b/1", content);
        await ExpectPartAsync(store, content, 0, 1);
        await ExpectPartAsync(store, content, 65_536, 65_536);
        await ExpectPartAsync(store, content, 299_999, 1);
        Expect.Equal(10, await store.ReadAsync("a/b/1", 299_990, new byte[100]));
        Expect.Equal(0, await store.ReadAsync("a/b/1", 300_000, new byte[100]));
        Expect.Equal(0, await store.ReadAsync("a/b/1", 1L << 40, new byte[100]));
    }

    /// <summary>Checks that empty and large objects are stored, and oversized ones are rejected.</summary>
    public async Task Empty_and_large_objects_are_kept()
    {
        var store = await OpenStoreAsync();
        var large = Bytes(2, 9 * 1024 * 1024);
        await store.PutAsync("empty", default);
        await store.PutAsync("large", large);
        Expect.Equal(0, await store.ReadAsync("empty", 0, new byte[1]));
        await ExpectAsync(store, "large", large);
        await Expect.FailsAsync(ErrorCode.TooLarge, () => store.PutAsync("larger", new byte[IUnderStore.MaxObjectBytes + 1]).AsTask());
    }

    /// <summary>Checks that writes and deletions survive a process crash.</summary>
    public async Task Object_outlives_a_restart()
    {
        var store = await OpenStoreAsync();
        await store.PutAsync("kept", Bytes(3, 100_000));
        await store.PutAsync("deleted", Bytes(4, 100));
        await store.DeleteAsync("deleted");
        if (await RestartAsync(store) is not { } restarted)
            return;
        await ExpectAsync(restarted, "kept", Bytes(3, 100_000));
        await ExpectMissingAsync(restarted, "deleted");
    }

    /// <summary>Checks that writing the same object again, as after a lost response, succeeds and changes nothing.</summary>
    public async Task Repeating_a_put_changes_nothing()
    {
        var store = await OpenStoreAsync();
        await store.PutAsync("a", Bytes(5, 1000));
        await store.PutAsync("a", Bytes(5, 1000));
        await ExpectAsync(store, "a", Bytes(5, 1000));
        Expect.Equal(1, await store.ListAsync("").CountAsync());
    }

    /// <summary>Checks that writing different content under an existing name fails.</summary>
    public async Task Other_content_under_the_same_name_is_refused()
    {
        var store = await OpenStoreAsync();
        await store.PutAsync("a", Bytes(6, 1000));
        await Expect.FailsAsync(ErrorCode.VersionMismatch, () => store.PutAsync("a", Bytes(7, 1000)).AsTask());
        await Expect.FailsAsync(ErrorCode.VersionMismatch, () => store.PutAsync("a", Bytes(6, 999)).AsTask());
        await Expect.FailsAsync(ErrorCode.VersionMismatch, () => store.PutAsync("a", default).AsTask());
        await ExpectAsync(store, "a", Bytes(6, 1000));
    }

    /// <summary>Checks that reading a missing object fails, and deleting it does nothing.</summary>
    public async Task Missing_object_is_reported()
    {
        var store = await OpenStoreAsync();
        await ExpectMissingAsync(store, "a/b");
        await store.DeleteAsync("a/b");
        await store.PutAsync("a/b", Bytes(8, 10));
        await ExpectMissingAsync(store, "a");
        await ExpectMissingAsync(store, "a/b/c");
        await store.DeleteAsync("a");
        await store.DeleteAsync("a/b");
        await ExpectMissingAsync(store, "a/b");
        await store.PutAsync("a/b", Bytes(9, 10));
        await ExpectAsync(store, "a/b", Bytes(9, 10));
    }

    /// <summary>Checks that listing returns the objects under a prefix, which matches only whole path segments.</summary>
    public async Task Listing_gives_what_lies_under_a_prefix()
    {
        var store = await OpenStoreAsync();
        Expect.Equal(0, await store.ListAsync("a").CountAsync());
        foreach (var name in (string[])["a/1", "a/1.x", "a/2/3", "a/20/3", "ab/1", "b"])
            await store.PutAsync(name, Bytes(10, 10));
        await ExpectListedAsync(store, "", ["a/1", "a/1.x", "a/2/3", "a/20/3", "ab/1", "b"]);
        await ExpectListedAsync(store, "a", ["a/1", "a/1.x", "a/2/3", "a/20/3"]);
        await ExpectListedAsync(store, "a/1", []);
        await ExpectListedAsync(store, "a/2", ["a/2/3"]);
        await ExpectListedAsync(store, "b", []);
    }

    /// <summary>Checks that listing is complete even if the objects do not fit in one page of the service's response.</summary>
    public async Task Listing_is_complete_over_many_objects()
    {
        var store = await OpenStoreAsync();
        var names = Enumerable.Range(0, 1100).Select(i => $"many/{i}").ToArray();
        await Parallel.ForEachAsync(names, async (name, token) => await store.PutAsync(name, Bytes(11, 10), token));
        await ExpectListedAsync(store, "many", names);
    }

    /// <summary>Checks that objects can be written, read and deleted concurrently.</summary>
    public async Task Objects_are_put_read_and_deleted_at_once()
    {
        var store = await OpenStoreAsync();
        await Task.WhenAll(Enumerable.Range(0, 20).Select(async i =>
        {
            await store.PutAsync($"o/{i}", Bytes(i, 50_000));
            await ExpectAsync(store, $"o/{i}", Bytes(i, 50_000));
            if (i % 2 == 0)
                await store.DeleteAsync($"o/{i}");
        }));
        Expect.Equal(10, await store.ListAsync("o").CountAsync());
    }

    /// <summary>
    /// Checks that the store rejects invalid object names, such as those with spaces, empty path segments or more than 200 characters.
    /// </summary>
    /// <remarks>Names follow the rules of <c>CoordinationKey</c>, so that every provider accepts the same names.</remarks>
    public async Task Names_have_the_form_of_coordination_keys()
    {
        var store = await OpenStoreAsync();
        foreach (var name in (string[])["", "/a", "a/", "a//b", "../a", "a b", "a+b", "ä", new('a', 201)])
        {
            await Expect.FailsAsync(ErrorCode.InvalidArgument, () => store.PutAsync(name, Bytes(12, 10)).AsTask());
            await Expect.FailsAsync(ErrorCode.InvalidArgument, () => store.ReadAsync(name, 0, new byte[1]).AsTask());
            await Expect.FailsAsync(ErrorCode.InvalidArgument, () => store.DeleteAsync(name).AsTask());
        }
        await store.PutAsync(new string('a', 200), Bytes(13, 10));
        await ExpectAsync(store, new string('a', 200), Bytes(13, 10));
    }

    private static async Task ExpectAsync(IUnderStore store, string name, byte[] content)
    {
        var read = new byte[content.Length + 1];
        Expect.Equal(content.Length, await store.ReadAsync(name, 0, read));
        Expect.Bytes(content, read.AsMemory(0, content.Length));
    }

    private static async Task ExpectPartAsync(IUnderStore store, byte[] content, int offset, int length)
    {
        var read = new byte[length];
        Expect.Equal(length, await store.ReadAsync("a/b/1", offset, read));
        Expect.Bytes(content.AsMemory(offset, length), read);
    }

    private static Task ExpectMissingAsync(IUnderStore store, string name) =>
        Expect.FailsAsync(ErrorCode.NoSuchObject, () => store.ReadAsync(name, 0, new byte[1]).AsTask());

    private static async Task ExpectListedAsync(IUnderStore store, string prefix, string[] expected) =>
        Expect.True((await store.ListAsync(prefix).ToListAsync()).Order(StringComparer.Ordinal)
            .SequenceEqual(expected.Order(StringComparer.Ordinal)));
}
