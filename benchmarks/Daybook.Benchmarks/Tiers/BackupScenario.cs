using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Tiering;

namespace Daybook.Benchmarks.Tiers;

/// <summary>The first backup of a book that runs, and the next one after some more events.</summary>
internal sealed class BackupScenario : IScenario
{
    public const int Streams = 100_000;
    public const long DefaultEvents = 5_000_000;

    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var events = arguments.Events ?? DefaultEvents;
        await using var book = await BenchmarkBook.OpenAsync(Path.Combine(folder, "book"), arguments, Smaller);
        await Filling.RunAsync(book, events, Streams);
        await MeasureAsync("first", book, events, folder, arguments);
        await Filling.RunAsync(book, events / 100, Streams);
        await MeasureAsync("next", book, events / 100, folder, arguments);
    }

    /// <summary>Ledgers that fill while a benchmark runs.</summary>
    public static void Smaller(DaybookOptions options) => options.LedgerBytes = 64 << 20;

    private static async Task MeasureAsync(string which, Book book, long events, string folder, BenchmarkArguments arguments)
    {
        var clock = Stopwatch.StartNew();
        var backup = await book.Admin.BackUpAsync(Under.Folder(Path.Combine(folder, "backups")));
        var seconds = clock.Elapsed.TotalSeconds;
        new Report("backup", arguments.Json).Add("which", which).Add("events", events).Add("copied_mib", backup.CopiedBytes / 1048576.0)
            .Add("seconds", seconds).Add("ops_per_s", events / seconds).Print();
    }
}
