using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Keys of data subjects that are encrypted under a key of the application.</summary>
public sealed class WrappedKeyTests
{
    private static readonly EncryptionKey s_old = new(1, Enumerable.Repeat((byte)1, 32).ToArray()), s_new = new(2,
        Enumerable.Repeat((byte)2, 32).ToArray());
    private readonly MemorySubjectKeyStore _keys = new();
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Keys_are_found_after_the_wrapping_key_was_rotated()
    {
        await using (var book = await OpenAsync(new KeyRing(s_old)))
            await book.Send(new Register("ann", "Ann", "Bonn"));
        Assert.Equal(65, (await _keys.FindAsync([Shop.Ann.Value])).Single().Key.Length);
        await using var rotated = await OpenAsync(new KeyRing(s_old, s_new));
        await rotated.Send(new Register("bob", "Bob", "Ulm"));
        Assert.Equal("Ann", (await rotated.ReadAsync<Customer>("ann")).State?.Name);
        await rotated.PersonalData.ForgetAsync(Shop.Ann);
        Assert.Null((await rotated.ReadAsync<Customer>("ann")).State?.Name);
        Assert.Equal("Bob", (await rotated.ReadAsync<Customer>("bob")).State?.Name);
    }

    [Theory]
    [InlineData("lost", ErrorCode.InvalidArgument, "no key 1")]
    [InlineData("wrong", ErrorCode.Corrupted, "customer/ann")]
    [InlineData("none", ErrorCode.Corrupted, "customer/ann")]
    public async Task Wrong_wrapping_key_is_an_error_and_not_an_erasure(string what, ErrorCode code, string named)
    {
        await using (var book = await OpenAsync(new KeyRing(s_old)))
            await book.Send(new Register("ann", "Ann", "Bonn"));
        var ring = what switch
        {
            "lost" => new KeyRing(s_new),
            "wrong" => new KeyRing(new EncryptionKey(1, s_new.Bytes)),
            _ => null,
        };
        var refused = await Assert.ThrowsAsync<DaybookException>(async () =>
        {
            await using var reopened = await OpenAsync(ring);
            await reopened.ReadAsync<Customer>("ann");
        });
        Assert.Equal(code, refused.Code);
        Assert.Contains(named, refused.Message, StringComparison.Ordinal);
    }

    private ValueTask<Book> OpenAsync(KeyRing? ring) => new DaybookBuilder()
        .UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator)).UseSubjectKeys(_keys, ring)
        .AddHandlers(typeof(CustomerHandlers)).OpenAsync();
}
