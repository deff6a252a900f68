using System.Globalization;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Embedded;
using Daybook.Testing.Releases;

namespace Daybook.Tiering.Crash;

/// <summary>Operations of the library on a book with one aggregate for each payment. Each throws if its result is wrong.</summary>
/// <param name="folder">The book. Backups and copies go next to it.</param>
/// <param name="count">How many payments it has.</param>
public sealed class LargeBook(string folder, int count)
{
    private IUnderStore Backups => Under.Folder($"{folder}-backups");

    /// <summary>Runs an operation.</summary>
    public async Task RunAsync(string operation) => await (operation switch
    {
        "write" => WithBookAsync(Builder(), PayAsync),
        "list" => WithBookAsync(Builder(), async book => Expect(await book.Streams.StreamsAsync("settlement").CountAsync() == count)),
        "fold" => FoldAsync(),
        "truncate" => WithBookAsync(Builder(), TruncateAsync),
        "expire" => ExpireAsync(),
        "clone" => CloneAsync(),
        _ => throw new ArgumentOutOfRangeException(nameof(operation)),
    });

    private static string KeyOf(int number) =>
        unchecked((uint)number * 2654435761).ToString("x8", CultureInfo.InvariantCulture) + "-0000-4000-8000-000000000000";

    private static void Expect(bool condition)
    {
        if (!condition)
            throw new InvalidOperationException("The result is wrong.");
    }

    /// <summary>The options let a book of this size be truncated.</summary>
    private static DaybookBuilder Register(DaybookBuilder builder) => builder.AddHandlers(typeof(Settlements))
        .Configure(o => (o.Partitions, o.LedgerBytes, o.RecoveryPointEvery, o.CommandWindow) = (1, 16 << 20, 100_000, 10_000));

    private DaybookBuilder Builder(string suffix = "") =>
        Register(new DaybookBuilder().UseEmbedded(folder + suffix, new() { SegmentBytes = 16 << 20, MaxEntryBytes = 4 << 20 }));

    private async Task WithBookAsync(DaybookBuilder builder, Func<Book, Task> run)
    {
        await using var book = await builder.OpenAsync();
        await run(book);
        for (var number = 0; number < count; number += count / 100)
            Expect((await book.ReadAsync<Settlement>(KeyOf(number))).State?.Cents == number);
    }

    private async Task PayAsync(Book book)
    {
        foreach (var some in Enumerable.Range(0, count).Chunk(1000))
        {
            await Task.WhenAll(some.Select(async number =>
                Expect(await book.SendAsync(new Settle(KeyOf(number), number), new CommandId(Guid.CreateVersion7())) is Outcome.Accepted)));
        }
    }

    private async Task FoldAsync() => Expect(await StoredEvents.FoldAsync(book => Register(book.UseEmbedded(folder))) is []);

    private async Task TruncateAsync(Book book)
    {
        var head = book.Partitions[0].Head!.Value;
        var start = await book.TruncateAsync(default, new JournalOffset(count / 2));
        Expect(start.Value > 0 && book.Partitions[0].Head!.Value == head.Plus(start.Value)); // one snapshot for each payment in the cut
    }

    private Task ExpireAsync() => WithBookAsync(
        Builder().WithRetention(keep => keep.Category<Settlement>(Retention.For(TimeSpan.FromTicks(1)))),
        async book =>
        {
            await book.Expiry!.WorkAsync(rests: false, default);
            Expect(book.Partitions[0].Head!.Value.Value > count * 1.5);
        });

    /// <summary>The clone ends a little before the backup, so the restore must find the snapshots of expired events.</summary>
    private async Task CloneAsync()
    {
        DateTimeOffset before = default;
        await WithBookAsync(Builder(), async book =>
        {
            await book.SendAsync(new Settle("kept", 1), new CommandId(Guid.NewGuid()));
            before = DateTimeOffset.UtcNow;
            await book.SendAsync(new Settle("dropped", 1), new CommandId(Guid.NewGuid()));
            await book.BackUpAsync(Backups);
        });
        await Builder("-clone").RestoreAsync(Backups, new RestoreOptions { SharesLedgers = true, Time = before });
        await WithBookAsync(Builder("-clone").WithTiers(tiers => tiers.Memory("8 MiB").Offload(Backups)), async book =>
            Expect((await book.ReadAsync<Settlement>("kept")).State is not null
                && (await book.ReadAsync<Settlement>("dropped")).State is null));
    }
}

/// <summary>The only event of a payment.</summary>
[EventType("test.settled")]
public sealed record Settled(int Cents);

/// <summary>Makes a payment.</summary>
public sealed record Settle(string Settlement, int Cents);

/// <summary>A payment.</summary>
public sealed record Settlement(int Cents)
{
    /// <summary>The state after its event.</summary>
    public static Settlement Create(Settled e) => new(e.Cents);
}

/// <summary>The handler of payments.</summary>
public static class Settlements
{
    /// <summary>Accepts a new payment.</summary>
    public static Decision Handle(Settle c, Settlement? settlement) => Decision.Emit(new Settled(c.Cents));
}
