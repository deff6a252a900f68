using Daybook.Core.Tests.Engine;
using Daybook.Subjects;
using ClubBook = Daybook.Core.Tests.Tenants.ClubBook;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Keys that are copied to another store, as for a book that moves.</summary>
public sealed class SubjectKeyCopiesTests
{
    private static readonly DateTimeOffset s_noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Book_reads_its_personal_data_with_copied_keys()
    {
        var shop = new Shop();
        await using (var book = await shop.OpenAsync())
        {
            await book.Send(new Register("ann", "Ann", "Bonn"));
            await book.Send(new Register("bob", "Bob", "Berlin"));
            await book.PersonalData.ForgetAsync(StreamId.For("customer", "bob"));
        }
        var copies = new MemorySubjectKeyStore();
        Assert.Equal(2, await shop.Keys.CopyToAsync(copies));
        Assert.Equal(2, await shop.Keys.CopyToAsync(copies)); // again, as for each backup
        await using var moved = await new Shop { Keys = copies, Ledgers = shop.Ledgers, Coordinator = shop.Coordinator }.OpenAsync();
        Assert.Equal("Ann", (await moved.ReadAsync<Customer>("ann")).State?.Name);
        Assert.Null((await moved.ReadAsync<Customer>("bob")).State?.Name);
    }

    [Fact]
    public async Task Subject_that_either_store_has_forgotten_stays_forgotten()
    {
        var (from, to) = (new MemorySubjectKeyStore(), new MemorySubjectKeyStore());
        await from.AddAsync([new SubjectKey("ann", new byte[] { 1 }), new SubjectKey("bob", new byte[] { 2 })]);
        await from.CopyToAsync(to);
        await from.EraseAsync("ann", s_noon);
        await to.EraseAsync("bob", s_noon);
        await from.CopyToAsync(to);
        Assert.All(await to.FindAsync(["ann", "bob"]), key => Assert.Equal(s_noon, key.ForgottenAt));
    }

    [Theory]
    [InlineData("backup", 0)]
    [InlineData("moved", 1)]
    [InlineData("another book", 1)]
    public void Keys_of_a_deleted_tenant_are_deleted_only_in_a_copy(string target, int left) => ClubBook.Run(async club =>
    {
        var to = new MemorySubjectKeyStore();
        await club.AcceptAsync(club.North, new Register("ann", "Ann", "Bonn"));
        if (target == "moved")
            await SubjectKeyCopies.MoveSomeAsync(club.Keys, to, _ => true, s_noon, default);
        else
            await club.Keys.CopyToAsync(to);
        await to.AddAsync(target == "another book" ? [new SubjectKey("customer/zoe", new byte[] { 1 })] : []);
        await club.Book.Admin.DeleteTenantAsync("north");

        await club.Keys.CopyToAsync(to);

        Assert.Equal(left, (await to.ListAsync("")).Count(key => key.Subject.EndsWith("/ann", StringComparison.Ordinal)));
    }, book => book.AddHandlers(typeof(CustomerHandlers)));

    [Fact]
    public async Task Keys_of_another_book_are_not_mixed_with_these()
    {
        var (from, to) = (new MemorySubjectKeyStore(), new MemorySubjectKeyStore());
        await from.AddAsync([new SubjectKey("ann", new byte[] { 1 })]);
        await to.AddAsync([new SubjectKey("ann", new byte[] { 2 })]);
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await from.CopyToAsync(to));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("'ann' has another key", refused.Message, StringComparison.Ordinal);
    }
}
