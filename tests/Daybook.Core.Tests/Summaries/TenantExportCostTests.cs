using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Tests.Engine;
using Xunit.Abstractions;
using static Daybook.Core.Tests.Summaries.SummaryBed;

namespace Daybook.Core.Tests.Summaries;

/// <summary>With default options and a partition for each tenant, exporting 0.1 % of a book reads at most 15 % of its journals.</summary>
[Slow]
public sealed class TenantExportCostTests(ITestOutputHelper output)
{
    private const int Others = 40_000, Own = Others / 1000;

    private readonly SummaryBed _bed = new();

    [Theory]
    [InlineData(Own, 0.15)]
    [InlineData(2, 0.03)]
    public async Task Small_tenant_with_a_pending_timer_is_exported_from_its_own_ranges(int visits, double most)
    {
        var builder = _bed.Builder().UsePlacement(PlacementRule.ByTenant()).AddHandlers(typeof(AlarmHandlers))
            .UseProjectionSink(_ => new(new Daybook.Projections.Memory.MemoryProjections())).AddTimers();
        await using (var book = await builder.OpenAsync())
        {
            var tenants = Enumerable.Range(0, 1000).Select(i => book.ForTenant($"t{i}")).ToList();
            Assert.IsType<Outcome.Accepted>(await book.ForTenant("north").SendAsync(new SetAlarm("1"), Books.NewId()));
            for (var visit = 0; visit < visits; visit++)
            {
                for (var i = 0; i < Own / visits; i++)
                    await AppendAsync(book.ForTenant("north"), $"sale/{i}");
                await SellAsync(book, Others / visits, through: i => tenants[i % tenants.Count]);
            }
        }
        await using var tool = BookOperations.Of(new StoredBook(_bed.Ledgers, _bed.Records), null, _ => default);
        tool.OnlyTenant = "north";
        _bed.Ledgers.TakeRead();

        var lines = await (await tool.OpenExportAsync(withCopies: true, _ => true, default, Assert.Fail, default)).ToListAsync();

        var (read, all) = (_bed.Ledgers.TakeRead(), await _bed.JournalBytesAsync());
        output.WriteLine($"{visits} visits: {(double)read / all:P2} of {all:N0} bytes");
        Assert.Equal(Own + 2, lines.Count);
        Assert.Single(lines, line => line.Contains("\"timer\":\"pending\"", StringComparison.Ordinal));
        Assert.InRange((double)read / all, 0, most);
    }

    internal sealed record SetAlarm(string Alarm);

    [EventType("test.alarm-set")]
    internal sealed record AlarmSet;

    internal sealed record Alarm
    {
        public static Alarm Create(AlarmSet e) => new();
    }

    internal static class AlarmHandlers
    {
        public static Decision Handle(SetAlarm c, Alarm? alarm, CommandContext context) =>
            Decision.Emit(new AlarmSet()).Schedule(c, context.Time.AddDays(1), "again");
    }
}
