using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Postgres;
using Daybook.Postgres.Store;

namespace Daybook.Cli.Databases;

/// <summary><c>daybook failover</c>: the words of <see cref="PostgresFailover"/>.</summary>
internal static class FailoverCommands
{
    private const string ForceWarning = "--force stops a running book: its processes accept no commands until you restart them.";

    public static Command Create() => new("failover", "Resume a book that stopped because PostgreSQL may have lost commits.")
    {
        AcceptLoss(),
        Resuming("no-loss", "Declare that the server has every acknowledged commit, as after an upgrade.",
            (_, options, token) => PostgresFailover.ConfirmNoLossAsync(options, token),
            "The book continues on this server. Its processes need no restart."),
    };

    private static Command AcceptLoss()
    {
        var force = new Option<bool>("--force")
        {
            Description = $"Even if the book is not stopped, as after restoring a snapshot. {ForceWarning}",
        };
        var command = Resuming("accept-loss", "Continue with what the server has. The book gets a new id, as after a restore.",
            AcceptAsync, "The loss is accepted, and the book has a new id. Restart all of its processes.");
        command.Add(force);
        return command;

        async Task<bool> AcceptAsync(ParseResult words, PostgresOptions options, CancellationToken token)
        {
            if (!words.GetValue(force))
                return await PostgresFailover.AcceptLossAsync(options, token).ConfigureAwait(false);
            await words.InvocationConfiguration.Error.WriteLineAsync($"Warning: {ForceWarning}").ConfigureAwait(false);
            await PostgresFailover.StartNewHistoryAsync(options, token).ConfigureAwait(false);
            return true;
        }
    }

    private static Command Resuming(
        string name, string description, Func<ParseResult, PostgresOptions, CancellationToken, Task<bool>> resume, string done)
    {
        var book = new Option<string>("--book") { HelpName = "PLACE", Required = true, Description = $"The book: {PostgresAddress.Form}." };
        var command = new Command(name, description) { book };
        command.SetAction(async (words, token) =>
        {
            var address = AddressSchemes.Parse(words.GetRequiredValue(book)) as BookAddress.InPostgres
                ?? throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Only a book in PostgreSQL stops after a failover. Specify it as {PostgresAddress.Form}.");
            var wasStopped = await resume(words, address.Database.Options, token).ConfigureAwait(false);
            await words.InvocationConfiguration.Output
                .WriteLineAsync(wasStopped ? done : "No failover has stopped this book. Nothing was changed.").ConfigureAwait(false);
        });
        return command;
    }
}
