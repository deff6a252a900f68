using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;

namespace Daybook.Tiering.Tests.Repartitioning;

/// <summary>A copy of a book has the level of its source, so copying neither closes the way back nor opens it.</summary>
public sealed class KeptLevelTests
{
    [Theory, InlineData("restore"), InlineData("repartition"), InlineData("promote")]
    public async Task Copy_has_the_level_of_its_source(string operation)
    {
        foreach (var isFinalized in (bool[])[false, true])
        {
            var (records, target, under) = (new MemoryCoordinator(), Stores(new()), new MemoryUnderStore());
            await records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new(new Version("0.6.0"))));
            await using (var book = await Stores(records)().OpenAsync())
            {
                EventData[] events = [new("noted", default)];
                await book.Streams.AppendAsync(new StreamId("note/1"), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
                if (isFinalized)
                    await book.Admin.FinalizeUpgradeAsync();
                await book.BackUpAsync(under);
                if (operation == "restore")
                    await target().RestoreAsync(under, new() { SideEffectsOff = false });
                else if (operation == "repartition")
                    await book.RepartitionAsync(target(), 2);
                else
                    await book.PromoteAsync(target());
            }

            await using var copy = await target().Configure(o => o.Partitions = operation == "repartition" ? 2 : 1).OpenAsync();
            Assert.Equal(isFinalized, (await copy.Admin.GetUpgradeStatusAsync()).IsFinalized);
            Assert.Equal(1, await copy.Streams.ReadAllAsync().CountAsync());
        }
    }

    [Fact]
    public async Task Backup_during_a_finalization_restores_at_the_old_level_and_does_not_finalize_itself()
    {
        var (records, restored, under) = (new MemoryCoordinator(), new MemoryCoordinator(), new MemoryUnderStore());
        await using (var book = await Stores(records)().OpenAsync()) // at the newest level, so that it does not complete the finalization
        {
            var marked = NamingRecord.ToBytes(BookNaming.Exact, new(new Version("0.6.0"), Raising: new Version("0.7.0")));
            await records.UpdateAsync(BookKeys.Naming, marked, (await records.ReadAsync(BookKeys.Naming))!.Version);
            await book.BackUpAsync(under);
        }

        await Stores(restored)().RestoreAsync(under, new() { SideEffectsOff = false });

        Assert.Equal(new StoredLevel(new Version("0.6.0")), await StoredLevel.ReadAsync(restored, default));
    }

    private static Func<DaybookBuilder> Stores(MemoryCoordinator records)
    {
        var ledgers = new MemoryLedgerStore();
        return () => new DaybookBuilder().UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records)).Configure(o => o.Partitions = 1);
    }
}
