using Daybook.Core.Log;
using Daybook.Core.Tests.Subjects;
using Daybook.Core.Tests.Upgrading;

namespace Daybook.Core.Tests.Timers;

/// <summary>Erasures of personal data share a partition's own stream with the mark of timers.</summary>
public sealed class ErasureWithoutTimersTests
{
    private readonly Shop _shop = new();

    [Fact]
    public async Task Book_that_an_earlier_release_truncated_is_still_truncated_after_an_erasure()
    {
        var released = new ReleasedBook(builder =>
            builder.AddHandlers(typeof(CustomerHandlers)).UseSubjectKeys(_shop.Keys).Configure(o => o.Partitions = 1));
        await using (var first = await released.OpenAsync())
            await ReleasedBook.TruncateAsync(first);
        var record = (await released.Records.ReadAsync(BookKeys.Manifest(default)))!;
        var earlier = JournalManifest.Parse(record.Key, record.Value.Span) with { Timers = null };
        await released.Records.UpdateAsync(record.Key, earlier.ToBytes(), record.Version);
        await using var book = await released.OpenAsync();
        await book.PersonalData.ForgetAsync(Shop.Ann, new RemovalOptions { Force = true });

        await ReleasedBook.TruncateAsync(book);
        await ReleasedBook.TruncateAsync(book); // the erasure is gone by now

        Assert.True((await book.Storage.Value!.ReadJournalAsync(default, default))!.Reader.Manifest.Start > earlier.Start);
    }
}
