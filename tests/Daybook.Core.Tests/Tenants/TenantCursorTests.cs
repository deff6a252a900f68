namespace Daybook.Core.Tests.Tenants;

public sealed class TenantCursorTests
{
    [Fact]
    public void Cursor_continues_only_in_the_scope_that_issued_it() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, new Join("ann", "a", "red"), new Join("bob", "b", "red"));
        await club.AcceptAsync(club.Other, new Join("cy", "c", "red"));
        await club.AcceptAsync(club.Book, new Join("dan", "d", "red"));
        await club.PassAsync(5);
        var query = club.North.ReadModel<Standing>().Query();
        var own = (await query.PageAsync(1)).Next;
        var unscoped = (await club.Book.ReadModel<Standing>().Query().PageAsync(1)).Next;

        Assert.Equal("bob", Assert.Single((await query.PageAsync(9, own)).Items).Key);

        await ClubBook.FailsAsync(ErrorCode.InvalidArgument, query.PageAsync(9, unscoped).AsTask());
        await ClubBook.FailsAsync(ErrorCode.InvalidArgument, club.Other.ReadModel<Standing>().Query().PageAsync(9, own).AsTask());
    });
}
