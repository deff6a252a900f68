using System.Diagnostics;
using Daybook.Benchmarks.Measuring;
using Daybook.Benchmarks.Scenarios;
using Daybook.Embedded;
using Daybook.Tiering;

namespace Daybook.Benchmarks.Tiers;

/// <summary>A new book made of a backup, by copies of its ledgers and as a clone; and the time until it answers.</summary>
internal sealed class RestoreScenario : IScenario
{
    public async Task RunAsync(BenchmarkArguments arguments, string folder)
    {
        var (events, under) = (arguments.Events ?? BackupScenario.DefaultEvents, Under.Folder(Path.Combine(folder, "backups")));
        await using (var book = await BenchmarkBook.OpenAsync(Path.Combine(folder, "book"), arguments, BackupScenario.Smaller))
        {
            await Filling.RunAsync(book, events, BackupScenario.Streams);
            await book.Admin.BackUpAsync(under);
        }
        Directory.Delete(Path.Combine(folder, "book"), recursive: true);
        foreach (var shares in new[] { true, false })
        {
            var (name, clock) = (shares ? "clone" : "restore", Stopwatch.StartNew());
            await new DaybookBuilder().UseEmbedded(Path.Combine(folder, name)).RestoreAsync(under,
                new RestoreOptions { SharesLedgers = shares });
            var made = clock.Elapsed.TotalSeconds;
            await using var book = await new DaybookBuilder().UseEmbedded(Path.Combine(folder, name)).UseAccounts()
                .Configure(options => options.Partitions = arguments.Partitions).WithTiers(t => t.Offload(under)).OpenAsync();
            new Report("restore", arguments.Json).Add("how", name).Add("events", events).Add("seconds", made)
                .Add("seconds_until_open", clock.Elapsed.TotalSeconds).Add("ops_per_s", events / made).Print();
        }
    }
}
