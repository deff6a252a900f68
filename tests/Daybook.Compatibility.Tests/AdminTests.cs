using Daybook.Embedded;
using Daybook.Tiering;

namespace Daybook.Compatibility.Tests;

/// <summary>Administration is on <c>book.Admin</c>.</summary>
public sealed class AdminTests
{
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
