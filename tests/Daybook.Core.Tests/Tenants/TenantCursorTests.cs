namespace Daybook.Core.Tests.Tenants;

public sealed class TenantCursorTests
{
    /// <summary>What 0.2.0 issued in every scope after the document <c>ann</c>: its hash of the query has no tenant.</summary>
    private const string Released = "AYcxog7kFgNhbm7ajGOmk8w";

    [Fact]
    public void Cursor_of_an_earlier_release_continues_within_the_tenant() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, new Join("ann", "a", "red"), new Join("bob", "b", "red"));
        await club.AcceptAsync(club.Other, new Join("cy", "c", "red"));
        await club.AcceptAsync(club.Book, new Join("dan", "d", "red"));
        await club.PassAsync(5);
        var query = club.North.ReadModel<Standing>().Query();

        Assert.Equal("bob", Assert.Single((await query.PageAsync(9, Released)).Items).Key);

        await ClubBook.FailsAsync(ErrorCode.InvalidArgument, query.OrderBy(each => each.Points).PageAsync(9, Released).AsTask());
        var own = (await query.PageAsync(1)).Next;
        await ClubBook.FailsAsync(ErrorCode.InvalidArgument, club.Other.ReadModel<Standing>().Query().PageAsync(9, own).AsTask());
    });
}
