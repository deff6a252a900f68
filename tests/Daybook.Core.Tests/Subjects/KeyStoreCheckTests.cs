using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects;

/// <summary>A book that is opened with another key store than the one it has used.</summary>
public sealed class KeyStoreCheckTests
{
    private static readonly StreamId s_bob = StreamId.For("customer", "bob");

    private readonly Shop _shop = new();
    private readonly MemorySubjectKeyStore _other = new();

    private Shop WithOtherKeys => new() { Keys = _other, Ledgers = _shop.Ledgers, Coordinator = _shop.Coordinator };

    [Fact]
    public async Task Store_of_another_book_is_refused_and_left_unchanged()
    {
        await using (var book = await _shop.OpenAsync())
        {
            await book.Send(new Register("ann", "Ann", "Bonn"));
            await book.Send(new Register("bob", "Bob", "Ulm"));
            await book.PersonalData.ForgetAsync(s_bob);
        }
        await using (var book = await new Shop { Keys = _other }.OpenAsync())
            await book.Send(new Register("bob", "Another Bob", "Kiel"));

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await WithOtherKeys.OpenAsync());
        Assert.Equal(ErrorCode.Corrupted, refused.Code);
        Assert.All(["customer/ann", "keys copy"], text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
        Assert.Null(Assert.Single(await _other.ListAsync("")).ForgottenAt);
    }

    [Fact]
    public async Task Older_copy_gets_no_second_key_and_can_be_completed_later()
    {
        await using (var book = await _shop.OpenAsync())
        {
            await book.Send(new Register("ann", "Ann", "Bonn"));
            await _shop.Keys.CopyToAsync(_other);
            await book.Send(new Register("bob", null, "(erased)"));
            await book.Send(new PlaceOrder("1", "bob", "Elm Street 1"));
        }
        await using (var book = await WithOtherKeys.OpenAsync())
        {
            var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Rename("bob", "Bob")));
            Assert.Equal(ErrorCode.Corrupted, refused.Code);
            Assert.IsType<Outcome.Accepted>(await book.Send(new Register("cy", "Cy", "Kiel")));
        }
        await _shop.Keys.CopyToAsync(_other);
        await using var completed = await WithOtherKeys.OpenAsync();
        Assert.IsType<Outcome.Accepted>(await completed.Send(new Rename("bob", "Bob")));
        Assert.Equal("Elm Street 1", (await completed.ReadAsync<Order>("1")).State?.Address);
        Assert.Equal("Cy", (await completed.ReadAsync<Customer>("cy")).State?.Name);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Older_copy_brings_nobody_back(bool isRecordDamaged)
    {
        await using (var book = await _shop.OpenAsync())
        {
            await book.Send(new Register("ann", "Ann", "Bonn"));
            await _shop.Keys.CopyToAsync(_other);
            await book.PersonalData.ForgetAsync(Shop.Ann);
        }
        if (isRecordDamaged)
            await CheckRecords.Keys.ChangeAsync(_shop.Coordinator, _ => """{"format":1}"""u8.ToArray(), default);
        await using var reopened = await WithOtherKeys.OpenAsync();
        Assert.Null((await reopened.ReadAsync<Customer>("ann")).State?.Name);
        Assert.IsType<Outcome.Rejected>(await reopened.Send(new Rename("ann", "Anna")));
        Assert.True(Assert.Single(await _other.FindAsync([Shop.Ann.Value])).Key.IsEmpty);
    }

    [Fact]
    public async Task Store_with_the_latest_changes_needs_no_audit()
    {
        await using (var book = await _shop.OpenAsync())
            await book.Send(new Register("ann", "Ann", "Bonn"));
        var before = await _shop.Coordinator.ReadAsync(BookKeys.KeysCheck);
        await (await _shop.OpenAsync()).DisposeAsync();
        Assert.Equal(before!.Version, (await _shop.Coordinator.ReadAsync(BookKeys.KeysCheck))?.Version);
    }

    [Fact]
    public void Record_has_its_documented_form()
    {
        var witnesses = KeyWitnesses.None.With([new("a/1", new byte[32]), new("a/2", default, DateTimeOffset.UnixEpoch)]);
        Assert.Equal(
            """{"format":1,"created":[{"subject":"a/1","check":"8120158134ff339e"}],""" +
            """ "erased":[{"subject":"a/2","at":"1970-01-01T00:00:00+00:00"}]}""".TrimStart(),
            Encoding.UTF8.GetString(witnesses.ToBytes()));
    }

    [Fact]
    public async Task Personal_tag_is_refused_unless_the_book_has_such_streams()
    {
        DaybookBuilder Place() => new DaybookBuilder()
            .UseLedgers(_ => new(_shop.Ledgers)).UseCoordinator(_ => new(_shop.Coordinator)).UseSubjectKeys(_shop.Keys);
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await Place().AddAggregate<Mailbox>().OpenAsync());
        Assert.Contains("Invited.Mailbox", refused.Message, StringComparison.Ordinal);

        await using (var book = await Place().OpenAsync())
            await book.Streams.AppendAsync(new("mailbox/ann"), ExpectedVersion.Any, new EventData[] { new("x", default) }, Books.NewId());
        await (await Place().AddAggregate<Mailbox>().OpenAsync()).DisposeAsync();
    }

    [EventType("shop.invited.v1")]
    internal sealed record Invited([DataSubject] string Customer, [Tag, PersonalData] string? Mailbox);

    internal sealed record Mailbox(string Customer)
    {
        public static Mailbox Create(Invited e) => new(e.Customer);
    }
}
