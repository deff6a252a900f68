using Daybook.Core.Tests.Engine;
using Daybook.Servers.Leaks;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Marked members in the places that are never encrypted: the names of streams, and the hashes of commands.</summary>
public sealed class PersonalKeyTests
{
    [Theory]
    [InlineData(typeof(ByKey), "Open.Mailbox")]
    [InlineData(typeof(ByInheritedKey), "Reopen.Mailbox")]
    [InlineData(typeof(ByTag), "Invited.Mailbox")]
    public async Task Marked_member_cannot_name_a_stream(Type handlers, string member)
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await new Shop().OpenAsync(book => book.AddHandlers(handlers)));

        Assert.Contains($"{member}': it is the key of an aggregate", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stored_hash_of_a_command_does_not_depend_on_a_marked_password()
    {
        var shop = new Shop();
        var id = Books.NewId();
        await using var book = await shop.OpenAsync(builder => builder.AddHandlers(typeof(ByPassword)));
        await book.SendAsync(new SignIn("ann", "correct horse"), id);

        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new SignIn("ann", "a guess"), id));
        Assert.Empty((await new LeakSearch("correct horse").InLedgersAsync(shop.Ledgers)).Places);
    }

    internal interface IAddressed
    {
        [PersonalData]
        string Mailbox { get; }
    }

    internal sealed record Open([PersonalData] string Mailbox);

    internal sealed record Reopen(string Mailbox) : IAddressed;

    internal sealed record Invite(string Mailbox);

    internal sealed record SignIn(string Mailbox, [PersonalData] string Password);

    [EventType("mail.opened")]
    internal sealed record Opened;

    [EventType("mail.invited")]
    internal sealed record Invited([DataSubject("customer")] string Guest, [Tag, PersonalData] string? Mailbox);

    internal sealed record Mailbox(bool IsOpen)
    {
        public static Mailbox Create(Opened e) => new(true);
    }

    [Aggregate("mailbox")]
    internal sealed record Invitation(string Guest)
    {
        public static Invitation Create(Invited e) => new(e.Guest);
    }

    private static class ByKey
    {
        public static Decision Handle(Open c, Mailbox? mailbox) => Decision.Emit(new Opened());
    }

    private static class ByInheritedKey
    {
        public static Decision Handle(Reopen c, Mailbox? mailbox) => Decision.Emit(new Opened());
    }

    private static class ByTag
    {
        public static Decision Handle(Invite c, Invitation? mailbox) => Decision.Emit(new Invited("ann", c.Mailbox));
    }

    private static class ByPassword
    {
        public static Decision Handle(SignIn c, Mailbox? mailbox) => Decision.Emit(new Opened());
    }
}
