using Daybook.Core.Log;
using Xunit.Abstractions;

namespace Daybook.Dashboard.Tests.Costs;

/// <summary>What an operation reads follows its work, not the size of the book.</summary>
public sealed class OperationCostTests(ITestOutputHelper output)
{
    private static readonly CostCase[] s_cases = [.. AdminCases.All, .. ToolCases.All];

    /// <summary>The comparison must find these.</summary>
    private static readonly CostCase[] s_seeded =
    [
        new("seeded: reads the stream index", async book => await book.Book.Streams.StreamsAsync("stock").CountAsync()),
        new("seeded: reads each deleted tenant", async book =>
        {
            var records = new TenantRecords(book.Book.Storage.Value!.Coordinator);
            foreach (var tenant in (await records.ListAsync(default)).Keys)
                await records.ReadAsync(tenant, default);
        }),
    ];

    [Fact]
    public void Every_operation_and_command_has_a_case()
    {
        var (methods, commands) = (AdminCases.Operations().ToList(), ToolCases.Commands().ToList());
        var notMeasured = ToolCases.NotMeasured.SelectMany(group => group.Commands).ToList();

        var missing = methods.Concat(commands).Except(notMeasured).Where(name => !Array.Exists(s_cases, each => each.Covers(name)));
        var stale = AllowedGrowth.All.SelectMany(group => group.Cases).Except(s_cases.Select(each => each.Name))
            .Concat(notMeasured.Except(commands));

        Assert.Contains("BackUpAsync", methods);
        ExpectNone([
            .. missing.Select(name => $"'{name}' needs a case in {nameof(AdminCases)} or {nameof(ToolCases)}."),
            .. stale.Select(name => $"'{name}' is listed, but does not exist."),
        ]);
    }

    [Fact, Soak]
    public async Task Only_listed_operations_read_more_in_a_book_ten_times_as_large()
    {
        await using SizedBook small = new(), large = new();
        await Task.WhenAll(BookContent.FillAsync(small, 1), BookContent.FillAsync(large, 10)).WaitAsync(10 * Wait.Limit);
        var findings = new List<string>();

        foreach (var operation in s_seeded.Concat(s_cases))
        {
            try
            {
                var reads = await Task.WhenAll(small.MeasureAsync(operation), large.MeasureAsync(operation));
                var line = $"{operation}: {reads[0].Bytes:N0} -> {reads[1].Bytes:N0} bytes, " +
                    $"{reads[0].Records} -> {reads[1].Records} records";
                output.WriteLine(line);
                if (AllowedGrowth.IsExceeded(operation.Name, reads[0], reads[1]) is var grows && grows != s_seeded.Contains(operation))
                    findings.Add($"{(grows ? "Grows" : "Was not found")}: {line}");
            }
            catch (Exception e)
            {
                findings.Add($"Failed: {operation}: {e.GetType().Name}: {e.Message}");
                if (e is TimeoutException) // it may still be running
                    break;
            }
        }

        ExpectNone(findings);
    }

    private static void ExpectNone(List<string> findings) => Assert.True(findings.Count == 0, string.Join('\n', findings));
}
