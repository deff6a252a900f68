using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Copies;
using Daybook.Cli.Progress;
using Daybook.Cli.Reports;
using Daybook.Cli.Views;
using Daybook.Coordination;
using Daybook.Scheduling;
using Daybook.Tiering;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Progress;

namespace Daybook.Cli.Backups;

/// <summary><c>daybook backup</c>, <c>restore</c>, <c>verify</c> and <c>backups</c>.</summary>
internal static class BackupCommands
{
    private const int Whole = 0;
    private const int Found = 1;
    private const string NoBackups = "No backups found.";

    public static Command Backup(TimeProvider time)
    {
        var place = new BookPlace { SnapshotClock = time };
        var to = Place("--to", "The backup location: a folder, s3://BUCKET or azure://CONTAINER.");
        var command = new Command("backup", "Back up a book, even while it is running. Backups in the same location are incremental.")
        {
            to,
        };
        place.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            if (place.Find(words) is BookAddress.InFolder own && UnderPlace.LiesIn(words.GetRequiredValue(to), own.Folder))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"A backup in the book's own folder '{own.Folder}' would be lost with it. Specify another location with --to.");
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            var under = UnderPlace.Open(words.GetRequiredValue(to));
            var reactions = await SinkProgress.TryReadAsync(words, book, place.Find(words)!, token).ConfigureAwait(false);
            await SinkProgress.WarnOfTimersAsync(words, book, token).ConfigureAwait(false);
            var damaged = new List<string>();
            var made = await ProgressBar.RunAsync(words, "entries", () => ToCopyAsync(book, under, token), meter =>
            {
                var ledgers = new MeteredLedgers(book.Ledgers, meter);
                var clock = book.SnapshotTime is { } taken ? new StoppedClock(taken) : TimeProvider.System;
                return new BookBackup(ledgers, book.Coordinator, _ => null, Scheduler.ThreadPool, clock)
                {
                    SinkProgress = reactions, Warn = damaged.Add,
                }.RunAsync(under, token).AsTask();
            }).ConfigureAwait(false);
            foreach (var finding in damaged)
                await words.InvocationConfiguration.Error.WriteLineAsync($"Left out of the backup: {finding}").ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync(
                string.Create(CultureInfo.InvariantCulture, $"Backup {made.Name} is complete. {made.CopiedBytes:N0} bytes copied."))
                .ConfigureAwait(false);
        });
        return command;
    }

    public static Command Restore()
    {
        var (from, name, cluster) = (Place("--from", "The backup location."), Name(), new ClusterOptions());
        var to = Place("--book", $"The location of the new book: {AddressSchemes.Stores}.");
        var at = new Option<string?>("--at") { HelpName = "PLACE",
            Description = "Restore up to this time (2026-12-22T06:30:00Z) or position." };
        var clone = new Option<bool>(
            "--clone") { Description = "Read the backup's ledgers in place. The clone needs the backup location as its under-store." };
        var off = new Option<bool>("--side-effects-off")
        {
            Description = "Keep reactions, outlets and timers off until 'daybook side-effects on'. Raises a lower level to 0.6.0. " +
                "Add 'false' only if the original is gone for good.",
            DefaultValueFactory = _ => true,
        };
        var undo = new Option<bool>("--undo-removals") { Description = "Restore a backup although data was removed after it." };
        var command = new Command("restore", "Create a new book from a backup.") { from, to, name, at, clone, off, undo };
        var quorums = new QuorumOptions();
        quorums.AddTo(command);
        cluster.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var options = At(words.GetValue(at)) with
            {
                Backup = words.GetValue(name), SharesLedgers = words.GetValue(clone), SideEffectsOff = words.GetValue(off),
                UndoRemovals = words.GetValue(undo),
            };
            var (place, address) = (Passwords.Hide(words.GetRequiredValue(to)), cluster.Find(words, words.GetRequiredValue(to)));
            if (TimeOption.WarningFor(words.GetValue(at)) is { } warning)
                await words.InvocationConfiguration.Error.WriteLineAsync(warning).ConfigureAwait(false);
            var under = UnderPlace.Existing(words.GetRequiredValue(from));
            var notice = "";
            address = await quorums.ApplyAsync(words, address, stop => ReplicationOfAsync(under, options, stop), token)
                .ConfigureAwait(false);
            var end = await ProgressBar.RunAsync(words, "entries", () => ToRestoreAsync(under, options.Backup, token), meter =>
                BackupRestore.IntoAsync(address.Choose(), under, options,
                    ledgers => new MeteredLedgers(ledgers, meter), token,
                    level => notice = $" {SideEffectCommands.AreOff}{LevelNotice.Of(level)}").AsTask())
                .ConfigureAwait(false);
            await quorums.RecordAsync(words, address, token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output.WriteLineAsync($"Restored a book into '{place}'. It ends at position {end}.{notice}")
                .ConfigureAwait(false);
        });
        return command;
    }

    public static Command Verify()
    {
        var (place, name) = (new BookPlace { IsOptional = true }, Name());
        var from = Place("--from", "The backup location to verify.");
        from.Required = false;
        var command = new Command("verify",
            "Verify the checksums of a book or of backups; with both, compare the backups with the book. Exits with 1 on damage.")
        {
            from, name,
        };
        var report = new Report<DamageReport>(all => all.Select(each => each.Problem).DefaultIfEmpty("All checksums match."));
        place.AddTo(command);
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var isBook = place.Find(words) is not null;
            if (!isBook && words.GetValue(from) is null)
                throw new DaybookException(ErrorCode.InvalidArgument,
                    "Specify either a book with --book or a backup location with --from.");
            if (words.GetValue(name) is { } backup && words.GetValue(from) is null)
                throw new DaybookException(ErrorCode.InvalidArgument, $"Specify the location of backup '{backup}' with --from.");
            var under = words.GetValue(from) is { } location ? UnderPlace.Existing(location) : null;
            var found = under is null
                ? await VerifyAsync(place, words, token).ConfigureAwait(false)
                : await VerifyAsync(under, words.GetValue(name), words, token).ConfigureAwait(false);
            if (isBook && under is not null && found.Count == 0)
                found = await CompareAsync(place, under, words.GetValue(name), words, token).ConfigureAwait(false);
            var isEmpty = under is not null && found.Count == 0
                && (await new BackupPlace(under).ListAsync(token).ConfigureAwait(false)).Count == 0;
            await report.WriteAsync(words, [.. found.Select(problem => new DamageReport(problem))], isEmpty ? NoBackups : null)
                .ConfigureAwait(false);
            return found.Count == 0 ? Whole : Found;
        });
        return command;
    }

    public static Command Backups()
    {
        var (from, dropped) = (Place("--from", "The backup location."),
            new Argument<string>("name") { Description = "The name of the backup." });
        var report = new Report<BackupReport>(each => $"{each.Name}  {each.Position ?? "in progress or interrupted"}");
        var list = new Command("list", "List the backups in a location.") { from };
        report.AddTo(list);
        list.SetAction(async (words, token) =>
        {
            var place = new BackupPlace(UnderPlace.Existing(words.GetRequiredValue(from)));
            var whole = await place.ListAsync(token).ConfigureAwait(false);
            var others = await place.UnfinishedAsync(token).ConfigureAwait(false);
            var all = whole.Select(each => new BackupReport(each.Name, $"{each.Position}"))
                .Concat(others.Select(name => new BackupReport(name, null)));
            await report.WriteAsync(words, [.. all], NoBackups).ConfigureAwait(false);
        });
        var drop = new Command("drop", "Delete a backup, and the ledgers that no other one needs.") { from, dropped };
        drop.SetAction((words, token) =>
            new BackupPlace(UnderPlace.Existing(words.GetRequiredValue(from))).DropAsync(words.GetRequiredValue(dropped), token).AsTask());
        return new Command("backups", "List and delete backups.") { list, drop };
    }

    private static async Task<IReadOnlyList<string>> VerifyAsync(BookPlace place, ParseResult words, CancellationToken cancellationToken)
    {
        await using var book = await place.OpenAsync(words, cancellationToken).ConfigureAwait(false);
        return await ProgressBar.RunAsync(words, "entries", () => Meter.EntriesOfAsync(book.Own, null, cancellationToken),
            meter => new BookCheck(new MeteredLedgers(book.Own, meter), book.Coordinator, book.Under)
            {
                Tiers = new MeteredLedgers(book.Ledgers, meter),
            }.RunAsync(cancellationToken).AsTask()).ConfigureAwait(false);
    }

    private static Task<IReadOnlyList<string>> VerifyAsync(IUnderStore under, string? name, ParseResult words,
        CancellationToken cancellationToken) => ProgressBar.RunAsync(
        words, "objects", async () =>
            await under.ListAsync("ledgers", cancellationToken).CountAsync(cancellationToken).ConfigureAwait(false),
        meter => new BackupPlace(new MeteredObjects(under, meter)).VerifyAsync(name, cancellationToken).AsTask());

    private static async Task<IReadOnlyList<string>> CompareAsync(
        BookPlace place, IUnderStore under, string? name, ParseResult words, CancellationToken cancellationToken)
    {
        await using var book = await place.OpenAsync(words, cancellationToken).ConfigureAwait(false);
        return await ProgressLines.RunAsync(words.InvocationConfiguration.Error, "objects", count: null, async meter =>
            await new BackupComparison(book.Stored, new MeteredObjects(under, meter)).RunAsync(name, cancellationToken)
                .ConfigureAwait(false)).ConfigureAwait(false);
    }

    /// <summary>How many entries the book has that no earlier backup has copied.</summary>
    private static async Task<long> ToCopyAsync(AttachedBook book, IUnderStore under, CancellationToken cancellationToken)
    {
        var before = await new BackupObjects(under).ReadAllAsync(cancellationToken).ConfigureAwait(false);
        var copied = before.SelectMany(
            backup => backup.Manifest.Copies().Select(copy => copy.Ledger)
                .Where(ledger => !backup.Manifest.CutLedgers.Contains(ledger.Value)));
        return await Meter.EntriesOfAsync(book.Ledgers, copied.ToHashSet(), cancellationToken).ConfigureAwait(false);
    }

    private static async Task<long> ToRestoreAsync(IUnderStore under, string? name, CancellationToken cancellationToken) =>
        (await new BackupObjects(under).ReadAllAsync(cancellationToken).ConfigureAwait(false)).LastOrDefault(backup =>
            name is null || backup.Name == name)
            .Manifest?.Copies().Sum(copy => copy.Copy.Entries) ?? 0;

    private static async ValueTask<CoordinationRecord?> ReplicationOfAsync(
        IUnderStore under, RestoreOptions options, CancellationToken cancellationToken)
    {
        var (_, backup) = await BackupChoice.FindAsync(new BackupObjects(under), options, cancellationToken).ConfigureAwait(false);
        return backup.Replication();
    }

    /// <summary>Reads the value of <c>--at</c>.</summary>
    internal static RestoreOptions At(string? text)
    {
        if (text is null)
            return new RestoreOptions();
        if (TimeText.ReadLoosely(text) is { } time)
            return new RestoreOptions { Time = time };
        try
        {
            return new RestoreOptions { Position = BookPosition.Parse(text) };
        }
        catch (DaybookException e)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{text}' is neither a time nor a position. Give a time such as 2026-12-22T06:30:00Z, or a position that 'daybook " +
                "backups list' shows.", e);
        }
    }

    private static Option<string> Place(string name, string description) =>
        new(name) { HelpName = "PLACE", Description = description, Required = true };

    private static Option<string?> Name() =>
        new("--backup") { HelpName = "NAME", Description = "The name of the backup, as 'daybook backups list' shows it." };

    /// <summary>Dates a backup at its snapshot. With a later date, a point-in-time restore would miss the commands in between.</summary>
    private sealed class StoppedClock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}

/// <summary>A backup, as <c>daybook backups list --json</c> shows it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Position">The position at which it ends; null while it is under way, or when it was broken off.</param>
internal sealed record BackupReport(string Name, string? Position);

/// <summary>Something damaged, as <c>daybook verify --json</c> shows it.</summary>
/// <param name="Problem">What is damaged, and how.</param>
internal sealed record DamageReport(string Problem);
