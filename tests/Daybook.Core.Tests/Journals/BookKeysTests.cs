using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;

namespace Daybook.Core.Tests.Journals;

public sealed class BookKeysTests
{
    private static readonly string[] s_all =
    [
        "book/id", "book/partitions", "book/naming", "book/former", "book/former/0", "plugins", "under-store", "places",
        "checks/subject-keys", "checks/unique-values", "journals/0", "chains/0-1-ab", "shapes/0", "subscriptions/mail", "offloaded/7",
        "reactions/pay.0", "features/a", "feature-caches/a",
    ];

    [Theory]
    [InlineData("BeforeCut", "subscriptions/mail reactions/pay.0 book/naming features/a")]
    [InlineData("AfterCut", "book/naming shapes/0")]
    [InlineData("Backup", "subscriptions/mail reactions/pay.0 book/naming shapes/0 features/a")]
    [InlineData("Promotion", "subscriptions/mail reactions/pay.0 book/naming shapes/0 features/a plugins book/former/0 book/former")]
    [InlineData("Repartition", "subscriptions/mail reactions/pay.0 shapes/0 features/a plugins")]
    public async Task Each_kind_of_copy_carries_its_records(string name, string expected)
    {
        var kind = Enum.Parse<CopyKind>(name);
        var carried = await BookKeys.ReadCarriedAsync(await WithAllKeysAsync(), kind, default);
        Assert.Equal(expected.Split(' '), carried.Select(record => record.Key));
        Assert.Equal(expected.Split(' ').Order(), s_all.Where(key => BookKeys.IsCarried(key, kind)).Order());
    }

    [Fact]
    public async Task Retry_removes_every_record_that_a_copy_can_have_written()
    {
        var coordinator = await WithAllKeysAsync();
        var id = (await coordinator.ReadAsync(BookKeys.Id))!;
        await coordinator.DeleteAsync(id.Key, id.Version);
        var stores = new StoredBook(new MemoryLedgerStore(), coordinator);
        await new NewBook(stores, Guid.NewGuid(), CopyKind.Repartition).ClaimAsync(earlier: null, default);

        var retry = new NewBook(stores, Guid.NewGuid(), CopyKind.Repartition);
        await retry.ClaimAsync(await retry.FindEarlierAsync(default), default);

        var left = await s_all.ToAsyncEnumerable().Where(async (key, token) => await coordinator.ReadAsync(key, token) is not null)
            .ToListAsync();
        Assert.Equal(
            ["book/id", "under-store", "places", "checks/subject-keys", "checks/unique-values", "offloaded/7", "feature-caches/a"], left);
    }

    [Theory]
    [InlineData("Backup")]
    [InlineData("Promotion")]
    public async Task Unfinished_copy_of_another_kind_is_not_replaced(string name)
    {
        var stores = new StoredBook(new MemoryLedgerStore(), new MemoryCoordinator());
        await new NewBook(stores, Guid.NewGuid(), Enum.Parse<CopyKind>(name)).ClaimAsync(earlier: null, default);

        var other = new NewBook(stores, Guid.NewGuid(), CopyKind.Repartition);
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await other.FindEarlierAsync(default));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
    }

    [Theory]
    [InlineData(true, "features/notes")]
    [InlineData(false, "feature-caches/notes")]
    public async Task Record_of_a_feature_says_by_its_key_whether_it_is_copied(bool isCopied, string key)
    {
        var (book, record) = (new StoredBook(new MemoryLedgerStore(), new MemoryCoordinator()), new FeatureRecord("notes", isCopied));

        await record.ChangeAsync(book, _ => 7, default);

        Assert.Equal("7"u8.ToArray(), (await book.Coordinator.ReadAsync(key))!.Value.ToArray());
    }

    private static async Task<ICoordinator> WithAllKeysAsync()
    {
        var coordinator = new MemoryCoordinator();
        foreach (var key in s_all)
            await coordinator.CreateAsync(
                key, key == BookKeys.Naming ? NamingRecord.ToBytes(BookNaming.Exact, StoredLevel.Oldest) : "{}"u8.ToArray());
        return coordinator;
    }
}
