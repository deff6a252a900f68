using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Subjects;

public sealed class StreamDeserializeTests
{
    [Theory]
    [InlineData(null)]
    [InlineData("north")]
    public async Task Events_of_one_stream_are_decrypted_after_a_restart_until_their_subject_is_forgotten(string? tenant)
    {
        var shop = new Shop();
        await using (var before = await shop.OpenAsync())
        {
            using var entered = tenant is null ? null : before.EnterTenant(tenant);
            await before.Send(new Register("ann", "Ann", "Bonn"));
            await before.Send(new Discount("ann", 5));
        }
        await using var book = await shop.OpenAsync();
        using var scope = tenant is null ? null : book.EnterTenant(tenant);

        Assert.Equal([new Registered("Ann", "Bonn"), new Discounted(5)], await ReadAsync(ReadDirection.Forwards));
        await book.PersonalData.ForgetAsync(Shop.Ann);
        Assert.Equal([new Discounted(5), new Registered(null, "(erased)")], await ReadAsync(ReadDirection.Backwards));

        ValueTask<List<object>> ReadAsync(ReadDirection direction) =>
            book.Streams.ReadAsync(Shop.Ann, direction: direction).Select(e => e.Deserialize()).ToListAsync();
    }

    [Fact]
    public async Task Event_of_an_unknown_type_or_from_another_source_is_refused_with_the_remedy()
    {
        await using var book = await new Shop().OpenAsync();
        var stream = new StreamId("notes/1");
        await book.Streams.AppendAsync(stream, ExpectedVersion.Any, new[] { new EventData("note.v1", "{}"u8.ToArray()) }, Books.NewId());
        var unknown = await book.Streams.ReadAsync(stream).SingleAsync();
        var other = await book.Streams.ReadAllAsync().SingleAsync();

        Assert.Equal(ErrorCode.UnknownType, Assert.Throws<DaybookException>(unknown.Deserialize).Code);
        Assert.Contains("whose Recorded", Assert.Throws<DaybookException>(other.Recorded.Deserialize).Message, StringComparison.Ordinal);
    }
}
