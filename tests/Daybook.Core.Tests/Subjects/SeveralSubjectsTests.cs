using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Outcomes that quote more than one data subject, or another one than their aggregate.</summary>
public sealed class SeveralSubjectsTests
{
    private const string Golden =
        """{"$personal":{},"$all":{"subjects":["member/ann","member/bob"]""" +
        ""","value":"AQMDAwMDAwMDAwMDA0VEY2sFSJ2gTWZZtN7MUVGm5xiAr3owRR2S"},"$whole":true}""";

    [Fact]
    public void Stored_form_is_pinned_and_needs_every_key()
    {
        SubjectKey[] keys =
            [new("member/ann", Enumerable.Repeat((byte)1, 32).ToArray()), new("member/bob", Enumerable.Repeat((byte)2, 32).ToArray())];
        var golden = SharedValue.Read(Encoding.UTF8.GetBytes(Golden))!;

        var written = SharedValue.Encrypt(keys, "\"Ann, Bob\""u8);

        Assert.Equal("\"Ann, Bob\"", Encoding.UTF8.GetString(golden.Decrypt(keys)));
        Assert.Equal(Golden, Encoding.UTF8.GetString(written).Replace(
            Convert.ToBase64String(SharedValue.Read(written)!.Data), Convert.ToBase64String(golden.Data), StringComparison.Ordinal));
        Assert.Throws<DaybookException>(() => golden.Decrypt([keys[0], keys[1] with { Key = keys[0].Key }]));
    }

    [Theory, InlineData("ann"), InlineData("bob")]
    public async Task Detail_is_erased_with_either_subject(string forgotten)
    {
        await using var book = await OpenAsync();
        var id = Books.NewId();
        await book.SendAsync(new Introduce("ann", "bob"), id);
        Assert.Equal("Name of ann knows Name of bob", await DetailAsync(book, id));

        await book.PersonalData.ForgetAsync(StreamId.For("guest", forgotten));

        Assert.Null(await DetailAsync(book, id));
    }

    [Fact]
    public async Task Quote_from_a_command_is_erased_with_the_subject_that_the_command_names()
    {
        await using var book = await OpenAsync();
        var id = Books.NewId();
        await book.SendAsync(new BringFriend("ann", "eve", "Eve Smith"), id);
        Assert.Equal("Eve Smith is barred", await DetailAsync(book, id));

        await book.PersonalData.ForgetAsync(StreamId.For("friend", "eve"));

        Assert.Null(await DetailAsync(book, id));
    }

    private static async Task<string?> DetailAsync(Book book, CommandId id) =>
        Assert.IsType<Outcome.Rejected>(await book.OutcomeOfAsync(id)).Detail;

    private static async Task<Book> OpenAsync()
    {
        var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers)).OpenAsync();
        foreach (var guest in new[] { "ann", "bob" })
            await book.Send(new Arrive(guest, $"Name of {guest}"));
        return book;
    }

    [EventType("subjects.guest-arrived")]
    public sealed record GuestArrived([PersonalData] string? Name);

    public sealed record Guest(string? Name)
    {
        public static Guest Create(GuestArrived e) => new(e.Name);
    }

    public sealed record Arrive(string Guest, [PersonalData] string? Name);

    public sealed record Introduce(string One, string Other);

    public sealed record BringFriend(string Guest, [DataSubject] string Friend, [PersonalData] string? Name);

    public static class Handlers
    {
        public static Decision Handle(Arrive c, Guest? guest) => Decision.Emit(new GuestArrived(c.Name));

        public static Decision Handle(Introduce c, Guest one, Guest other) => Decision.Reject("known", $"{one.Name} knows {other.Name}");

        public static Decision Handle(BringFriend c, Guest guest) => Decision.Reject("barred", $"{c.Name} is barred");
    }
}
