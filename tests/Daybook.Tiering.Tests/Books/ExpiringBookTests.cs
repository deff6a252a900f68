using Daybook.Core.Features;
using Daybook.Embedded;

namespace Daybook.Tiering.Tests.Books;

/// <summary>Events that expire when their ledgers have left for the under-store already.</summary>
[Slow]
public sealed class ExpiringBookTests : IDisposable
{
    private const int Sensors = 10;
    private const int Rounds = 300;
    private readonly TemporaryFolder _folder = new();
    private TieredLedgerStore? _tiers;

    [Fact]
    public async Task K8_expired_events_leave_the_under_store_and_its_caches_and_all_states_stay()
    {
        await using (var book = await Builder().OpenAsync())
        {
            for (var round = 0; round < Rounds; round++)
                await Task.WhenAll(Enumerable.Range(0, Sensors)
                    .Select(i => book.SendAsync(new Sense($"s{i}", round), CommandId.From("sense", $"{i}/{round}")).AsTask()));
        }
        await using (var book = await Builder().OpenAsync())
        {
            await _tiers!.OffloadAsync();
            var before = Bytes("under");
            Assert.Equal(Sensors * Rounds, await book.Streams.ReadAllAsync().CountAsync());
            await book.Expiry!.WorkAsync(rests: false, default);
            await _tiers.OffloadAsync();
            Assert.InRange(Bytes("under"), 1, before / 4);
            Assert.Equal(0, await book.Streams.ReadAllAsync().CountAsync());
        }
        await using (var book = await Builder().OpenAsync())
        {
            for (var i = 0; i < Sensors; i++)
                Assert.Equal(new Sensor(Rounds * (Rounds - 1) / 2), (await book.ReadAsync<Sensor>($"s{i}")).State);
        }
    }

    [Fact, Soak]
    public async Task Backup_of_a_book_with_expired_events_gives_all_states()
    {
        await using (var book = await Builder().OpenAsync())
        {
            for (var round = 0; round < Rounds; round++)
                await Task.WhenAll(Enumerable.Range(0, Sensors)
                    .Select(i => book.SendAsync(new Sense($"s{i}", round), CommandId.From("sense", $"{i}/{round}")).AsTask()));
        }
        await using (var book = await Builder().OpenAsync())
        {
            await book.Expiry!.WorkAsync(rests: false, default);
            await book.BackUpAsync(Under.Folder(_folder["backup"]));
        }
        var restored = new DaybookBuilder().UseEmbedded(_folder["restored"]).Configure(o => o.Partitions = 2)
            .AddHandlers(typeof(SensorHandlers));
        await restored.RestoreAsync(Under.Folder(_folder["backup"]));
        await using var again = await restored.OpenAsync();
        for (var i = 0; i < Sensors; i++)
            Assert.Equal(new Sensor(Rounds * (Rounds - 1) / 2), (await again.ReadAsync<Sensor>($"s{i}")).State);
    }

    public void Dispose() => _folder.Dispose();

    private DaybookBuilder Builder()
    {
        var builder = new DaybookBuilder()
            .UseEmbedded(_folder["book"], new() { SegmentBytes = 4 << 20, MaxEntryBytes = 1 << 20 })
            .Configure(o => (o.Partitions, o.LedgerBytes, o.MaxRecordBytes, o.RecoveryPointEvery) = (2, 1 << 20, 1 << 16, 1000))
            .AddHandlers(typeof(SensorHandlers))
            .WithRetention(r => r.Category<Sensor>(Retention.For(TimeSpan.FromMilliseconds(1))))
            .WithTiers(t => t.Memory("1 MiB").Disk(_folder["cache"], "64 MiB").Offload(Under.Folder(_folder["under"]),
                after: TimeSpan.Zero));
        var open = builder.Setup.Tiers!;
        builder.Setup.UseTiers((ledgers, coordinator, peers, scheduler, time, logging) =>
            _tiers = (TieredLedgerStore)open(ledgers, coordinator, peers, scheduler, time, logging));
        return builder;
    }

    private long Bytes(string folder) => new DirectoryInfo(_folder[folder]).EnumerateFiles("*", SearchOption.AllDirectories)
        .Sum(file => file.Exists ? file.Length : 0); // the offloader deletes files meanwhile
}

[EventType("test.sensed")]
public sealed record Sensed(int Value, string Padding);

[Aggregate("sensor")]
public sealed record Sensor(int Sum)
{
    public static Sensor Create(Sensed e) => new(e.Value);

    public Sensor Apply(Sensed e) => new(Sum + e.Value);
}

public sealed record Sense(string Sensor, int Value);

public static class SensorHandlers
{
    private static readonly string s_padding = new('p', 1000);

    public static Decision Handle(Sense c, Sensor? sensor) => Decision.Emit(new Sensed(c.Value, s_padding));
}
