using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Servers.Fuzzing;

namespace Daybook.Orleans.Tests.Partitions;

/// <summary>The record of moved partitions is damaged.</summary>
public sealed class MovedPartitionsTests
{
    private const string Key = "places";
    private const string Silo = "127.0.0.1:11111";

    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Last_places_stay_until_a_move_replaces_the_record()
    {
        var moved = new MovedPartitions(() => _coordinator);
        await moved.MoveAsync(new PartitionId(1), Silo, [Silo]);
        await OverwriteAsync("null"u8.ToArray());
        await moved.RefreshAsync(default);
        Assert.Equal((ErrorCode.Corrupted, 1), (moved.Damage?.Code, Assert.Single(moved.Now).Key));

        await moved.MoveAsync(new PartitionId(2), Silo, [Silo]);
        Assert.Null(moved.Damage);
        Assert.Equal(2, Assert.Single(moved.Now).Key);
    }

    [Fact]
    public async Task Any_damage_gets_a_named_error()
    {
        var moved = new MovedPartitions(() => _coordinator);
        var sample = await _coordinator.CreateAsync(Key, """{"0":"127.0.0.1:11111","3":"127.0.0.1:11112"}"""u8.ToArray());
        await new Fuzzer(Tier.Size(200, 50_000)) { Mutate = Mutations.OfJson }.RunAsync([sample.Value.ToArray()], async bytes =>
        {
            await OverwriteAsync(bytes);
            await moved.RefreshAsync(default);
            Assert.All(moved.Damage is null ? moved.Now.Values : throw moved.Damage, Assert.NotNull);
        });
    }

    private async Task OverwriteAsync(byte[] bytes) =>
        await _coordinator.UpdateAsync(Key, bytes, (await _coordinator.ReadAsync(Key))!.Version);
}
