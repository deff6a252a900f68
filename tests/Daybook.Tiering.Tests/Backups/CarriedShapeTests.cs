using Daybook.Embedded.Tests.Truncation;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Every copy of a book knows the shapes of its events.</summary>
public sealed class CarriedShapeTests : IDisposable
{
    private readonly JarBooks _books = new();

    [Fact]
    public async Task Restored_cloned_promoted_and_repartitioned_books_keep_the_shapes()
    {
        await using (var book = await _books.Book().AddEvent<Labeled>().OpenAsync())
        {
            await book.SendAsync(new Fill("j", 7), new CommandId(Guid.NewGuid()));
            EventData[] label = [new("jar.labeled", """{"text":"jam"}"""u8.ToArray())];
            await book.Streams.AppendAsync(new StreamId("labels/j"), ExpectedVersion.Any, label, new CommandId(Guid.NewGuid()));
            await book.BackUpAsync(_books.Under);
            await book.PromoteAsync(_books.Book("promoted"));
        }
        await _books.Book("restored").RestoreAsync(_books.Under);
        await _books.Book("clone").RestoreAsync(_books.Under, new RestoreOptions { SharesLedgers = true });
        await using (var restored = await _books.Book("restored").OpenAsync())
            await restored.RepartitionAsync(_books.Book("wider"), 3);

        await ExpectAsync(_books.Book("promoted"));
        await ExpectAsync(_books.Book("clone").WithTiers(t => t.Offload(_books.Under)));
        await ExpectAsync(_books.Book("wider").Configure(o => o.Partitions = 3));
    }

    public void Dispose() => _books.Dispose();

    private static async Task ExpectAsync(DaybookBuilder builder)
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await builder.AddEvent<Relabeled>().OpenAsync());
        Assert.Contains("stored values have \"text\"", refused.Message, StringComparison.Ordinal);
    }

    [EventType("jar.labeled")]
    private sealed record Labeled(string Text);

    [EventType("jar.labeled")]
    private sealed record Relabeled(string Caption);
}
