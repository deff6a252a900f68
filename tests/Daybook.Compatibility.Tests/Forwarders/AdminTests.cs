using System.ComponentModel;
using System.Reflection;
using Daybook.Embedded;
using Daybook.Tiering;

namespace Daybook.Compatibility.Tests.Forwarders;

/// <summary>Administration is on <c>book.Admin</c>, and still works on the book.</summary>
public sealed class AdminTests
{
    [Theory]
    [InlineData(typeof(IDaybook), "TruncateAsync"), InlineData(typeof(Book), "TruncateAsync")]
    [InlineData(typeof(ReactionExtensions), "RetireReactionAsync"), InlineData(typeof(UniqueValuesExtensions), "BackfillUniqueValuesAsync")]
    [InlineData(typeof(MissingKeysExtensions), "FindMissingSubjectKeysAsync"), InlineData(typeof(BackupExtensions), "BackUpAsync")]
    [InlineData(typeof(PromotionExtensions), "PromoteAsync"), InlineData(typeof(RepartitionExtensions), "RepartitionAsync")]
    public void Member_of_the_book_is_hidden_and_its_successor_is_not(Type type, string name)
    {
        var successor = typeof(BookAdmin).GetMethod(name) ?? typeof(TieringAdminExtensions).GetMethod(name);

        Assert.Equal(EditorBrowsableState.Never, type.GetMethod(name)!.GetCustomAttribute<EditorBrowsableAttribute>()?.State);
        Assert.Null(successor!.GetCustomAttribute<EditorBrowsableAttribute>());
    }

    [Fact]
    public async Task Book_is_backed_up_repartitioned_and_promoted_through_Admin()
    {
        using var folder = new TemporaryFolder();
        var stream = new StreamId("note/1");
        await using (var book = await In("first", 1).OpenAsync())
        {
            EventData[] noted = [new("noted", "{}"u8.ToArray())];
            await book.Streams.AppendAsync(stream, ExpectedVersion.Any, noted, CommandId.From("n", "1"));
            Assert.Equal(default, await book.Admin.TruncateAsync(default, default));
            Assert.Empty(await book.Admin.FindMissingSubjectKeysAsync());
            await book.Admin.BackUpAsync(Under.Folder(folder["backups"]));
            await book.Admin.RepartitionAsync(In("second", 2), 2);
        }
        await using (var book = await In("second", 2).OpenAsync())
            await book.Admin.PromoteAsync(In("third", 2));
        await In("restored", 1).RestoreAsync(Under.Folder(folder["backups"]));

        foreach (var copy in new[] { In("third", 2), In("restored", 1) })
        {
            await using var book = await copy.OpenAsync();
            Assert.Equal("noted", (await book.Streams.ReadAsync(stream).SingleAsync()).Type);
        }

        DaybookBuilder In(string name, int partitions) =>
            new DaybookBuilder().UseEmbedded(folder[name]).Configure(options => options.Partitions = partitions);
    }

    [Fact]
    public async Task Tenant_cannot_administer_the_book()
    {
        await using var book = await new DaybookBuilder().UseMemory().OpenAsync();
        var admin = book.ForTenant("north").Admin;
        Func<Task>[] calls =
        [
            async () => await admin.TruncateAsync(default, default), async () => await admin.RetireReactionAsync("mail"),
            async () => await admin.BackfillUniqueValuesAsync(), async () => await admin.FindMissingSubjectKeysAsync(),
            async () => await admin.RepartitionAsync(new DaybookBuilder().UseMemory(), 2),
        ];

        foreach (var call in calls)
            Assert.Contains("all tenants", (await Assert.ThrowsAsync<DaybookException>(call)).Message, StringComparison.Ordinal);
    }
}
