using Daybook.Testing.Compliance;
using Daybook.Testing.Faults;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.UnderStores;

public sealed class EncryptedUnderStoreTests : UnderStoreCompliance
{
    private static readonly EncryptionKey s_old = new(1, new byte[32]);
    private static readonly EncryptionKey s_new = new(2, "thirty-two bytes make a good key"u8.ToArray());
    private static readonly byte[] s_content = [.. Enumerable.Range(0, 200_000).Select(i => (byte)(i / 3))];

    private readonly FolderUnderStore _folder = new("under", new SimulatedFileSystem());

    public static TheoryData<string> Statements => [.. StatementsOf<UnderStoreCompliance>()];

    [Theory, MemberData(nameof(Statements))]
    public Task Holds(string statement) => RunAsync(statement);

    [Fact]
    public async Task Any_part_can_be_read()
    {
        var store = Open(s_old);
        await store.PutAsync("a", s_content);
        foreach (var offset in (int[])[0, 1, 65_535, 65_536, 65_537, 131_072, 199_999])
        {
            foreach (var length in (int[])[0, 1, 65_535, 65_536, 65_537, 131_073, 200_000])
            {
                var read = new byte[length];
                var expected = s_content.AsMemory(offset, Math.Min(length, s_content.Length - offset));
                Assert.Equal(expected.Length, await store.ReadAsync("a", offset, read));
                Assert.True(expected.Span.SequenceEqual(read.AsSpan(0, expected.Length)));
            }
        }
    }

    [Fact]
    public async Task What_is_stored_cannot_be_read_without_the_key()
    {
        await Open(s_old).PutAsync("a", new byte[1000]);
        var stored = new byte[2000];
        Assert.Equal(1032, await _folder.ReadAsync("a", 0, stored));
        Assert.True(stored.AsSpan(32, 1000).Count((byte)0) < 50);
    }

    [Fact]
    public async Task After_a_rotation_old_objects_are_read_with_the_old_key()
    {
        await Open(s_old).PutAsync("old", s_content);
        var rotated = Open(s_new, s_old);
        await rotated.PutAsync("new", s_content);
        await rotated.PutAsync("old", s_content); // a repetition, now with another key
        await ExpectAsync(rotated, "old");
        await ExpectAsync(Open(s_new), "new");
        var failure = await Assert.ThrowsAsync<DaybookException>(() => ExpectAsync(Open(s_new), "old"));
        Assert.Equal("The key ring has no key 1. Add it back, because data is encrypted with it.", failure.Message);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(20)]
    [InlineData(40)]
    [InlineData(150_000)]
    public async Task Changed_byte_is_noticed(int changed)
    {
        await Open(s_old).PutAsync("a", s_content);
        await ReplaceAsync("a", "a", stored => stored[changed] ^= 1);
        await ExpectRefusedAsync("a");
    }

    [Fact]
    public async Task Block_of_another_object_or_place_is_noticed()
    {
        await Open(s_old).PutAsync("a", s_content);
        await ReplaceAsync("a", "b", _ => { });
        await ExpectRefusedAsync("b");
        await ReplaceAsync("a", "a", stored => stored.AsSpan(65_568, 65_568).CopyTo(stored));
        await ExpectRefusedAsync("a");
    }

    [Fact]
    public async Task Objects_that_are_copied_serve_the_ledgers_that_moved_before()
    {
        var attic = new Attic();
        var ledger = await attic.MoveAsync(entries: 250);
        var (encrypted, content) = (Open(s_old), new byte[5_000_000]);
        await foreach (var name in attic.Under.ListAsync(""))
            await encrypted.PutAsync(name, content.AsMemory(0, await attic.Under.ReadAsync(name, 0, content)));

        var other = new Attic { Ledgers = attic.Ledgers, Coordinator = attic.Coordinator, Under = new FaultyUnderStore(encrypted) };
        await using var tiers = other.Open();
        await Attic.ExpectAsync(tiers, ledger, entries: 250);
    }

    [Fact]
    public void Keys_that_cannot_be_used_are_refused()
    {
        Assert.Equal("The key ring has no key.", Assert.Throws<DaybookException>(() => new KeyRing()).Message);
        Assert.Equal("Two keys have the id 1.", Assert.Throws<DaybookException>(() => new KeyRing(s_old, s_old)).Message);
        Assert.Equal("Key 3 has 5 bytes; AES needs 16, 24 or 32.",
            Assert.Throws<DaybookException>(() => new KeyRing(new EncryptionKey(3, new byte[5]))).Message);
    }

    protected override ValueTask<IUnderStore> OpenStoreAsync() => ValueTask.FromResult(Open(s_old, s_new));

    protected override async ValueTask<IUnderStore?> RestartAsync(IUnderStore store) => await OpenStoreAsync();

    private IUnderStore Open(params EncryptionKey[] keys) => Under.Encrypted(_folder, new KeyRing(keys));

    private async Task ReplaceAsync(string from, string to, Action<byte[]> change)
    {
        var stored = new byte[300_000];
        var length = await _folder.ReadAsync(from, 0, stored);
        change(stored);
        await _folder.DeleteAsync(to);
        await _folder.PutAsync(to, stored.AsMemory(0, length));
    }

    private async Task ExpectRefusedAsync(string name)
    {
        var failure = await Assert.ThrowsAsync<DaybookException>(() => ExpectAsync(Open(s_old), name));
        Assert.Equal(ErrorCode.Corrupted, failure.Code);
        Assert.StartsWith($"Object '{name}' in folder 'under' cannot be decrypted with key 1", failure.Message, StringComparison.Ordinal);
    }

    private static async Task ExpectAsync(IUnderStore store, string name)
    {
        var read = new byte[s_content.Length];
        Assert.Equal(read.Length, await store.ReadAsync(name, 0, read));
        Assert.True(s_content.AsSpan().SequenceEqual(read));
    }
}
