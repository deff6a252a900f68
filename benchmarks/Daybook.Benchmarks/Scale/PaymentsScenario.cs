using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Scale;

/// <summary>One aggregate per command. For each <c>--count</c>, a process fills a new book and is killed, and another one opens and
/// checks it.</summary>
internal sealed class PaymentsScenario : IScenario
{
    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        await foreach (var report in MeasureAsync(arguments, folder))
            report.Print();
    }

    public static async IAsyncEnumerable<Report> MeasureAsync(BenchmarkArguments arguments, string folder)
    {
        var data = Path.Combine(folder, "book");
        double? firstWritten = null, firstOpened = null;
        foreach (var count in arguments.Counts)
        {
            var write = await PaymentsProgram.MeasureAsync(PaymentsProgram.Write, data, count, arguments);
            var written = write["written_bytes_per_payment"];
            yield return write.Add("written_of_first", written / (firstWritten ??= written));

            var reopen = await PaymentsProgram.MeasureAsync(PaymentsProgram.Reopen, data, count, arguments);
            var opened = reopen["open_bytes"];
            yield return reopen.Add("open_of_first", opened / (firstOpened ??= opened));
            Directory.Delete(data, recursive: true);
        }
    }
}
