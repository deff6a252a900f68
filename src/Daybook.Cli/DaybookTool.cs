using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Parsing;
using Daybook.Cli.Aggregates;
using Daybook.Cli.Backups;
using Daybook.Cli.Books;
using Daybook.Cli.Completion;
using Daybook.Cli.Copies;
using Daybook.Cli.Databases;
using Daybook.Cli.DeadLetters;
using Daybook.Cli.Deleting;
using Daybook.Cli.Diagnosis;
using Daybook.Cli.Documents;
using Daybook.Cli.Events;
using Daybook.Cli.Importing;
using Daybook.Cli.Jobs;
using Daybook.Cli.Keys;
using Daybook.Cli.Ledgers;
using Daybook.Cli.Outcomes;
using Daybook.Cli.Plugins;
using Daybook.Cli.Projections;
using Daybook.Cli.Removals;
using Daybook.Cli.Reports;
using Daybook.Cli.Servers;
using Daybook.Cli.Status;
using Daybook.Cli.Streams;
using Daybook.Cli.Tenants;
using Daybook.Cli.Transactions;
using Daybook.Cli.Upgrades;
using Daybook.Cli.Views;
using Daybook.Files;

namespace Daybook.Cli;

/// <summary>The <c>daybook</c> tool: commands for operators.</summary>
internal static class DaybookTool
{
    private const int Failed = 2;
    private const int Interrupted = 130;

    /// <summary>Runs a command line.</summary>
    /// <param name="args">The words.</param>
    /// <param name="variable">Looks up an environment variable.</param>
    /// <param name="output">Receives the result.</param>
    /// <param name="error">Receives errors.</param>
    /// <param name="time">The clock; the system's by default.</param>
    /// <param name="cancellationToken">Ends it, as Ctrl+C does.</param>
    /// <returns>0 on success, 1 when something needs attention or a search finds nothing, 2 when the command failed or is invalid, 130
    /// when it was interrupted.</returns>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> args, Func<string, string?> variable, TextWriter output, TextWriter error, TimeProvider? time = null,
        CancellationToken cancellationToken = default)
    {
        (output, error) = (new LineWriter(output), new LineWriter(error));
        var words = Create(variable, time).Parse(args.Count == 0 ? ["--help"] : args,
            new ParserConfiguration { ResponseFileTokenReplacer = new ResponseFile(CommandLineParser.SplitCommandLine).TryRead });
        foreach (var mistake in words.Errors)
        {
            // The parser lists the allowed values of an option on indented lines.
            var message = Passwords.HideIn(mistake.Message, words).Replace("\n\t", " ", StringComparison.Ordinal);
            await error.WriteLineAsync($"daybook: {message}").ConfigureAwait(false);
        }
        if (words.Errors.Count > 0)
        {
            await error.WriteLineAsync($"daybook: Usage: {UsageOf(words.CommandResult.Command)}. Add --help to see the options.")
                .ConfigureAwait(false);
            return Failed;
        }
        await LineWriter.WriteLinesAsync(error, TimeOption.WarningsOf(words)).ConfigureAwait(false);
        try
        {
            var writers = new InvocationConfiguration { Output = output, Error = error, EnableDefaultExceptionHandler = false };
            if (words.CommandResult.Command.Name == ServersCommand.Name)
                writers.ProcessTerminationTimeout = ServersCommand.StopTimeout;
            return await words.InvokeAsync(writers, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return Interrupted;
        }
        catch (Exception e) // the runtime would print any other exception without escaping it
        {
            await LineWriter.WriteLinesAsync(error, Describe(e).Select(line => Passwords.HideIn(line, words))).ConfigureAwait(false);
            return Failed;
        }
    }

    private static IEnumerable<string> Describe(Exception failure) => failure switch
    {
        _ when failure.GetBaseException() is OutOfMemoryException =>
            ["daybook: The command ran out of memory. Raise the limit of its container or DOTNET_GCHeapHardLimit, and run it again."],
        DaybookException known => [$"daybook: {known.Message} ({known.Code})"],
        IOException or UnauthorizedAccessException => [$"daybook: {failure.Message}"],
        _ => [$"daybook: Unexpected {failure.GetType()}: {failure.Message}", .. failure.StackTrace?.Split(Environment.NewLine) ?? []],
    };

    /// <summary>The words of a command, then its subcommands or its arguments.</summary>
    private static string UsageOf(Command command)
    {
        var words = command.Arguments.Select(each => each.Arity.MinimumNumberOfValues > 0 ? $"<{each.Name}>" : $"[<{each.Name}>]");
        if (command.Subcommands.Count > 0)
            words = [string.Join('|', command.Subcommands.Where(each => !each.Hidden).Select(each => each.Name))];
        for (var named = command; named is not null; named = named.Parents.OfType<Command>().FirstOrDefault())
            words = words.Prepend(named.Name);
        return string.Join(' ', words);
    }

    /// <summary>All commands.</summary>
    internal static Command Create(Func<string, string?> variable, TimeProvider? time)
    {
        var tool = new Command("daybook",
            "Inspect, check, repair and copy books. Exits with 0 on success, 1 if something needs attention or a search finds nothing, " +
            "and 2 on failure.")
        {
            new HelpOption(),
            new VersionOption(),
            StatusCommand.Create(variable),
            LeaseCommands.Create(variable),
            StreamCommands.Create(variable),
            EventCommands.Create(variable),
            AggregateCommands.Create(variable),
            DocumentCommands.Create(variable),
            OutcomeCommand.Create(variable),
            RejectionsCommand.Create(variable),
            TimelineCommand.Create(variable),
            TransactionCommands.Create(variable),
            LedgerCommands.Create(),
            FolderCommands.Doctor(variable),
            FolderCommands.Repair(),
            BenchCommand.Create(),
            ServersCommand.Create(),
            ImportCommand.Create(),
            ExportCommand.Create(variable),
            PluginCommands.Create(variable),
            ProjectionCommands.Create(variable, time),
            ReactionCommands.Create(variable),
            PauseCommands.List(variable),
            SubscriptionCommands.Create(variable),
            DeadLetterCommands.Create(variable),
            JobsCommand.Create(variable),
            RedactCommand.Create(variable),
            TenantCommands.Create(variable),
            BackupCommands.Backup(time ?? TimeProvider.System),
            BackupCommands.Restore(),
            BackupCommands.Verify(),
            BackupCommands.Backups(),
            CopyCommands.Create(),
            SideEffectCommands.Create(variable),
            PromoteCommand.Create(),
            RepartitionCommand.Create(variable),
            UpgradeCommands.Create(variable),
            KeyCommands.Create(),
            SchemaCommand.Create(),
            FailoverCommands.Create(),
            DeleteCommand.Create(),
            CompletionCommands.Script(),
        };
        tool.Subcommands.Add(CompletionCommands.Complete(tool));
        return tool;
    }
}
