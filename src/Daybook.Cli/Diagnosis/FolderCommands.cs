using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Progress;
using Daybook.Cli.Projections;
using Daybook.Cli.Reports;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Embedded;
using Daybook.Embedded.Coordination;
using Daybook.Memory;
using Daybook.Tiering.Progress;

namespace Daybook.Cli.Diagnosis;

/// <summary>
/// <c>daybook doctor</c> checks that the ledgers and the coordination records in a book's folder belong together; <c>daybook repair</c>
/// rebuilds manifests from ledgers where they do not, and drops damaged derived data. The book must be closed.
/// </summary>
internal static class FolderCommands
{
    private const int Whole = 0;
    private const int Found = 1;

    /// <param name="variable">Looks up an environment variable.</param>
    public static Command Doctor(Func<string, string?> variable)
    {
        var (place, postgres) = (new BookPlace { IsOptional = true }, new ReadModelOptions(variable));
        var command = new Command("doctor",
            "Check a book's store (a closed folder, PostgreSQL or a cluster) and the read model database. " +
            "Exits with 1 if something is wrong.")
        {
            postgres.Connection,
        };
        var report = new Report<CheckReport>(each => $"{(each.IsSound ? "ok   " : "wrong")}  {each.Check}: {each.Detail}");
        place.AddTo(command);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var (address, readModels) = (place.Find(words), postgres.Find(words));
            if (address is null && readModels is null)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    "Specify a book with --book PLACE, a database with --postgres CONNECTION, or both.");
            var checkup = new Checkup();
            if (address is BookAddress.InFolder { Folder: var folder })
            {
                using var found = new StringWriter();
                var isWhole = await RunAsync(words, folder, place.Under(words), apply: false, found).ConfigureAwait(false) == Whole;
                checkup.Add(new CheckReport("ledgers and records", isWhole, $"{found}".TrimEnd()));
                await DiskDoctor.RunAsync(checkup, folder).ConfigureAwait(false);
                if (isWhole && File.Exists(Path.Combine(folder, "coordination", "FORMAT")))
                    await LevelDoctor.RunAsync(checkup, address, token).ConfigureAwait(false);
            }
            if (address is BookAddress.InPostgres database)
                await PostgresBookDoctor.RunAsync(checkup, database, token).ConfigureAwait(false);
            if (address is BookAddress.OnCluster cluster)
                await ClusterDoctor.RunAsync(checkup, cluster, token).ConfigureAwait(false);
            if (readModels is { ConnectionString: { } connection })
                await PostgresDoctor.RunAsync(checkup, connection, token).ConfigureAwait(false);
            await report.WriteAsync(words, checkup.Done).ConfigureAwait(false);
            return checkup.Done.All(check => check.IsSound) ? Whole : Found;
        });
        return command;
    }

    public static Command Repair()
    {
        var (data, under) = (BookOption.Create(), UnderPlace.Option());
        var apply = new Option<bool>("--apply") { Description = "Write the rebuilt records, and drop damaged derived data." };
        var command = new Command("repair",
            "Show which coordination records of a closed book can be rebuilt from its ledgers. Exits with 1 if it needs repair.")
        {
            data, under, apply,
        };
        command.SetAction((words, _) => RunAsync(
            words, words.GetRequiredValue(data), words.GetValue(under), words.GetValue(apply), words.InvocationConfiguration.Output));
        return command;
    }

    /// <returns>0 when ledgers and records allow the book to open; 1 when they do not, or were not repaired.</returns>
    private static async Task<int> RunAsync(ParseResult words, string folder, string? under, bool apply, TextWriter output)
    {
        var data = Path.GetFullPath(folder);
        if (!File.Exists(Path.Combine(data, "ledgers", "FORMAT")))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Folder '{data}' has no ledgers. Specify the folder that was passed to UseEmbedded.");
        var records = Path.Combine(data, "coordination");
        var isLost = !apply && !File.Exists(Path.Combine(records, "FORMAT"));
        await using var stores = new AttachedBook(await StoredBook.AttachAsync(
            _ => new(ReadOnlyFolder.OpenLedgers(Path.Combine(data, "ledgers"))),
            async token => isLost ? new MemoryCoordinator()
                : apply ? await LocalCoordinator.OpenAsync(records, cancellationToken: token).ConfigureAwait(false)
                : await ReadOnlyFolder.OpenCoordinatorAsync(records).ConfigureAwait(false),
            CancellationToken.None).ConfigureAwait(false));
        var book = await stores.WithTiersAsync(isLost ? null : under, CancellationToken.None).ConfigureAwait(false);
        var opens = await ProgressLines.RunAsync(words.InvocationConfiguration.Error, "reads of ledgers", count: null, meter =>
        {
            var metered = book.Stored with { Ledgers = new MeteredLedgers(book.Stored.Ledgers, meter) { CountsOpenings = true } };
            return BookDoctor.ExamineAsync(metered, apply, output.WriteLine, CancellationToken.None).AsTask();
        }).ConfigureAwait(false);
        return opens ? Whole : Found;
    }
}
