using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Unmarked members of timers, into which a handler has copied personal data from a state.</summary>
public sealed class TimerTextTests
{
    private static readonly DateTimeOffset s_later = new(2200, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(null)]
    [InlineData("north")]
    public async Task Text_is_encrypted_for_the_person_that_it_came_from(string? tenant)
    {
        await using var book = await new Shop().OpenAsync(builder => builder.AddTimers().AddHandlers(typeof(Letters)));
        using var scope = tenant is null ? null : book.EnterTenant(tenant);
        await book.Send(new Register("ann", "Annabel", "Bonn"));
        await book.Send(new Register("bob", "Roberto", "Berlin"));
        await book.Send(new Introduce("ann", "bob"));
        var timer = await TimerOfAsync(book);

        Assert.DoesNotMatch("Annabel|Roberto|Berlin", Encoding.UTF8.GetString(timer.Body));
        Assert.Equal("Ann|Meet Roberto|Berlin|bob", await SendAsync());
        await book.PersonalData.ForgetAsync(StreamId.For("customer", "bob"));
        Assert.Equal("Ann|||bob", await SendAsync());
        await book.PersonalData.ForgetAsync(Shop.Ann);
        Assert.Equal("|||bob", await SendAsync());

        async Task<string> SendAsync()
        {
            var json = await SealedCommands.OpenAsync(book.Model.Codec, timer.Body, typeof(Letter), default);
            var letter = (Letter)book.Model.Codec.Serializer.Deserialize(typeof(Letter), json);
            return $"{letter.Salutation}|{letter.Text}|{string.Join(',', letter.Cities)}|{letter.About}";
        }
    }

    [Fact]
    public async Task Timer_about_forgotten_people_keeps_its_text()
    {
        await using var book = await new Shop().OpenAsync(builder => builder.AddTimers().AddHandlers(typeof(Letters)));
        await book.Send(new Register("ann", "Annabel", "Bonn"));
        await book.Send(new Register("bob", "Roberto", "Berlin"));
        await book.PersonalData.ForgetAsync(Shop.Ann);
        await book.PersonalData.ForgetAsync(StreamId.For("customer", "bob"));

        await book.Send(new Introduce("ann", "bob"));

        Assert.Contains("Meet ", Encoding.UTF8.GetString((await TimerOfAsync(book)).Body), StringComparison.Ordinal);
    }

    private static ValueTask<CommandScheduled> TimerOfAsync(Book book) =>
        book.StoredEventsAsync().Select(e => book.Model.Codec.Read(e)).OfType<CommandScheduled>().SingleAsync();

    internal sealed record Introduce(string Customer, string Other);

    internal sealed record Letter(string Customer, string Salutation, string Text, string[] Cities, string About);

    private static class Letters
    {
        public static Decision Handle(Introduce c, Customer customer, Customer other) => Decision.On(c.Customer)
            .Schedule(new Letter(c.Customer, customer.Name?[..3] ?? "", $"Meet {other.Name}", [other.City], c.Other), s_later, "letter");

        public static Decision Handle(Letter c, Customer customer) => Decision.Nothing;
    }
}
