using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Cli.Reports;

namespace Daybook.Cli.Deleting;

/// <summary><c>daybook delete</c>: deletes the ledgers and coordination records of a book that no process uses.</summary>
internal sealed class DeleteCommand
{
    private readonly Option<string> _book = new("--book")
    {
        HelpName = "PLACE",
        Required = true,
        Description = $"The book: {AddressSchemes.Stores}.",
    };

    private readonly Option<string?> _ledgerName = new("--ledger-name")
    {
        HelpName = "NAME",
        Description = "On a cluster, the application's BookKeeperStoreOptions.Book. Default: the root.",
    };

    private readonly Option<string?> _id = new("--id") { HelpName = "ID", Description = "The book's id, as --dry-run shows it." };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only show the book's id and what would be deleted." };
    private readonly Report<DeletionReport> _report = new(rows => rows.SelectMany(row => row.Lines()));
    private readonly Confirmation _confirmation = new();
    private readonly ClusterOptions _cluster = new();

    public static Command Create()
    {
        var delete = new DeleteCommand();
        var command = new Command("delete", "Permanently delete a book that is not in use. If it is interrupted, run it again.")
        {
            delete._book, delete._id, delete._dryRun, delete._confirmation.Option, delete._ledgerName,
        };
        delete._cluster.AddTo(command);
        delete._report.AddTo(command);
        command.SetAction(delete.RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var (address, name) = (_cluster.Find(words, words.GetRequiredValue(_book)), words.GetValue(_ledgerName));
        if (name is not null && address is not BookAddress.OnCluster)
            throw new DaybookException(ErrorCode.InvalidArgument, "--ledger-name applies only to a book on a cluster. Omit it.");
        var plan = await DeletionReport.ReadAsync(address, IdIn(words), name, cancellationToken).ConfigureAwait(false);
        await _report.WriteAsync(words, [plan]).ConfigureAwait(false);
        var notes = words.InvocationConfiguration.Error;
        if (words.GetValue(_dryRun))
        {
            if (!_report.IsJson(words))
                await notes.WriteLineAsync($"Nothing was changed. To delete, replace --dry-run with --id.").ConfigureAwait(false);
            return;
        }
        await _confirmation.RequireAsync(words, "The deletion", "Type 'delete' to delete this book permanently:", "delete")
            .ConfigureAwait(false);
        await using var book = await AttachedBook.OpenWritableAsync(address, cancellationToken).ConfigureAwait(false);
        await book.Stored.DeleteAsync(plan.Id, name, cancellationToken).ConfigureAwait(false);
        await notes.WriteLineAsync("The book is deleted. A tombstone keeps processes from starting an empty book at this location.")
            .ConfigureAwait(false);
    }

    private Guid? IdIn(ParseResult words) => words.GetValue(_id) switch
    {
        null when words.GetValue(_dryRun) => null,
        var text when Guid.TryParse(text, out var id) => id,
        _ => throw new DaybookException(ErrorCode.InvalidArgument, "Specify the book's id, a GUID, with --id. --dry-run shows it."),
    };
}
