using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Embedded;
using Daybook.Postgres.Store;
using Daybook.Tiering;

namespace Daybook.Cli.Copies;

/// <summary><c>daybook copy</c>: states what a copy of a book's folder or database is.</summary>
internal static class CopyCommands
{
    public static Command Create() => new("copy", "Declare what a copied folder or database is.") { Separate(), Adopt() };

    private static Command Separate()
    {
        var book = new Option<string>("--book")
        {
            HelpName = "PLACE", Required = true, Description = $"The copy: a folder, or {PostgresAddress.Form}.",
        };
        var command = new Command("separate",
            "Turn a copy of a book into a separate book, with a new id and with reactions, outlets and timers off.") { book };
        command.SetAction(async (words, token) =>
        {
            var raised = "";
            await (AddressSchemes.Parse(words.GetRequiredValue(book)) switch
            {
                BookAddress.InFolder copy => FolderCopy.SeparateAsync(copy.Folder, NoteLevelAsync, token),
                BookAddress.InPostgres copy => PostgresCopy.SeparateAsync(copy.Database.Options, NoteLevelAsync, token),
                _ => throw new DaybookException(ErrorCode.InvalidArgument,
                    "Only a folder or a PostgreSQL database can be separated in place. For another book, back it up, and run 'daybook " +
                    "restore'."),
            }).ConfigureAwait(false);
            await words.InvocationConfiguration.Output
                .WriteLineAsync($"The copy is now a separate book with a new id. {SideEffectCommands.AreOff}{raised}")
                .ConfigureAwait(false);

            async Task NoteLevelAsync(ICoordinator records) =>
                raised = LevelNotice.Of(await StoredBook.ReadLevelAsync(records, token).ConfigureAwait(false));
        });
        return command;
    }

    private static Command Adopt()
    {
        var place = new BookPlace { IsWritable = true };
        var command = new Command("adopt",
            "Declare that a book replaces its original, which is gone for good. It then runs its side effects where it is now. With " +
            "--under, it may also delete the ledgers that the original offloaded.");
        place.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            await using var book = await place.OpenAsync(words, token).ConfigureAwait(false);
            await book.Stored.CountPartitionsAsync(token).ConfigureAwait(false);
            await LocationRecord.AdoptAsync(book.Coordinator, token).ConfigureAwait(false);
            var ledgers = place.Under(words) is null ? "If it has tiers, run this command again with --under PLACE."
                : await ((TieredLedgerStore)book.Ledgers).AdoptAsync(token).ConfigureAwait(false)
                    ? "It now owns the ledgers that its original offloaded."
                    : "It has no offloaded ledgers to adopt.";
            await words.InvocationConfiguration.Output.WriteLineAsync($"The book replaces its original. {ledgers}").ConfigureAwait(false);
        });
        return command;
    }
}
