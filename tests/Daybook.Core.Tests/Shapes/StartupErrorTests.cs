using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Releases;

namespace Daybook.Core.Tests.Shapes;

/// <summary>What a release is told when a type that both an event and a timer's command contain has changed.</summary>
public sealed partial class StartupErrorTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Fact]
    public async Task Calls_in_the_error_cover_the_commands_of_timers_and_no_retry_is_announced()
    {
        var terms = new Terms(25, Verdict.Declined);
        await using (var book = await Release(new()).OpenAsync())
        {
            await book.Send(new Agree<Terms>("a", terms));
            await book.Send(new Plan("d", new First.Charge("d", terms)));
        }
        using var log = new LogLines();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await NextRelease(new()).OpenAsync(logging: log));
        Assert.DoesNotContain(log.Lines, line => line.Contains("tried again", StringComparison.Ordinal));

        var calls = Acceptance().Matches(refused.Message).ToDictionary(call => call.Groups[1].Value, call => call.Groups[2].Value);
        Assert.Contains(typeof(First.Charge).FullName!, calls.Keys);
        Assert.Empty(await StoredEvents.FoldAsync(book => _ = calls.Aggregate(
            NextRelease(book), (builder, call) => builder.AcceptShape(call.Key, call.Value))));
    }

    [GeneratedRegex("""AcceptShape\("([^"]+)", "(\w+)"\)""")]
    private static partial Regex Acceptance();

    private DaybookBuilder Release(DaybookBuilder book) => book
        .UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records)).Configure(o => o.Partitions = 1)
        .AddTimers().AddHandlers(typeof(LoanHandlers<Terms>)).AddHandlers(typeof(PlanHandlers)).AddHandlers(typeof(First));

    private DaybookBuilder NextRelease(DaybookBuilder book) => Release(book).UseSerializer(new JsonEventSerializer(
        new DefaultJsonTypeInfoResolver
        {
            Modifiers = { type => type.Properties.Where(p => p.Name == "fee").ToList().ForEach(p => p.Name = "price") },
        }));
}
