using System.Globalization;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Reactions;
using Daybook.Tiering.Tests.Books;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>Events expire or are truncated while a book gets another number of partitions. No state is lost with them.</summary>
public sealed class ShrinkingBookTests : IDisposable
{
    private const int Rounds = 100;
    private const int Sensors = 6;

    private readonly JarBooks _books = new();

    public static TheoryData<int> ExpiryLooks => [.. Enumerable.Range(1, 8)];

    [Theory, Soak]
    [MemberData(nameof(ExpiryLooks))]
    public async Task Book_whose_events_expire_meanwhile_has_all_states(int look)
    {
        await using (var book = await Sensing("book", 2).OpenAsync())
            await SenseAsync(book, 0);
        await using (var book = await Sensing("book", 2).OpenAsync())
            await RepartitionAsync(book, Sensing("new", 3), 3, look, () => book.Expiry!.WorkAsync(rests: false, default));
        await using var repartitioned = await Sensing("new", 3).OpenAsync();
        await ExpectAsync(repartitioned, 1);
        await SenseAsync(repartitioned, 1);
        await repartitioned.Expiry!.WorkAsync(rests: false, default);
        await ExpectAsync(repartitioned, 2);
    }

    public static TheoryData<int> TruncationLooks => [.. Enumerable.Range(1, 7)];

    [Theory, Soak]
    [MemberData(nameof(TruncationLooks))]
    public async Task Book_that_is_truncated_meanwhile_has_all_states(int look)
    {
        await using (var book = await _books.Forgetful().OpenAsync())
        {
            for (var i = 0; i < 500; i++)
                await JarBooks.FillAsync(book, 1);
            await RepartitionAsync(book, _books.Forgetful("new"), 3, look, () => new(JarBooks.TruncateAsync(book)));
        }
        Assert.Equal(JarBooks.Jars * 500, await JarBooks.SumAsync(_books.Forgetful("new").Configure(o => o.Partitions = 3)));
    }

    [Fact, Soak]
    public async Task Truncated_book_whose_recovery_point_is_replaced_before_it_is_read_has_all_states()
    {
        var (fills, isReplaced) = (0, false);
        await using (var book = await _books.Forgetful().OpenAsync())
        {
            for (; fills < 500; fills++)
                await JarBooks.FillAsync(book, 1);
            await JarBooks.TruncateAsync(book);
            var storage = book.Storage.Value!;
            await RepartitionExtensions.RepartitionAsync(new CountedLedgers(storage.Ledgers) { Opening = ReplaceAsync },
                storage.Coordinator, keys: null, _books.Forgetful("new"), 3, () => Task.FromResult<IReadOnlyList<ReactionProgress>>([]),
                progress: null, default);

            async Task ReplaceAsync(LedgerId ledger)
            {
                var origin = LedgerOrigin.TryRead((await storage.Ledgers.OpenAsync(ledger)).Metadata.Span);
                if (isReplaced || origin?.Purpose != LedgerPurpose.RecoveryPoint)
                    return;
                for (; await storage.Ledgers.ListAsync().ContainsAsync(ledger); fills++)
                    await JarBooks.FillAsync(book, 1);
                isReplaced = true;
            }
        }
        Assert.True(isReplaced);
        Assert.Equal(JarBooks.Jars * fills, await JarBooks.SumAsync(_books.Forgetful("new").Configure(o => o.Partitions = 3)));
    }

    public void Dispose() => _books.Dispose();

    /// <summary>Re-partitions a book, and does something when the manifest of its first partition is read for the given time.</summary>
    private static async Task RepartitionAsync(Book book, DaybookBuilder target, int partitions, int look, Func<ValueTask> act)
    {
        var (storage, looks) = (book.Storage.Value!, 0);
        var records = new PacedCoordinator(storage.Coordinator, async key =>
        {
            if (key == "journals/0" && ++looks == look)
                await act();
        });
        await RepartitionExtensions.RepartitionAsync(
            storage.Ledgers, records, null, target, partitions, () => Task.FromResult<IReadOnlyList<ReactionProgress>>([]), null, default);
        Assert.InRange(looks, look, int.MaxValue);
    }

    private static async Task SenseAsync(Book book, int part)
    {
        for (var round = part * Rounds; round < (part + 1) * Rounds; round++)
        {
            for (var sensor = 0; sensor < Sensors; sensor++)
                Assert.IsType<Outcome.Accepted>(
                    await book.SendAsync(new Sense($"{sensor}", round),
                        CommandId.From($"sense {sensor}", round.ToString(CultureInfo.InvariantCulture))));
        }
    }

    private static async Task ExpectAsync(Book book, int parts)
    {
        var sum = parts * Rounds * ((parts * Rounds) - 1) / 2;
        for (var sensor = 0; sensor < Sensors; sensor++)
        {
            var read = await book.ReadAsync<Sensor>($"{sensor}");
            Assert.Equal((new Sensor(sum), parts * Rounds), (read.State, (int)read.Version.Value));
        }
    }

    private DaybookBuilder Sensing(string name, int partitions) => new DaybookBuilder()
        .UseEmbedded(_books.Folder[name], new() { SegmentBytes = 4 << 20, MaxEntryBytes = 1 << 20 })
        .Configure(o => (o.Partitions, o.LedgerBytes, o.MaxRecordBytes) = (partitions, 1 << 20, 1 << 16))
        .AddHandlers(typeof(SensorHandlers)).WithRetention(r => r.Category<Sensor>(Retention.For(TimeSpan.FromMilliseconds(1))));
}
