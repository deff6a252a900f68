using Daybook.Postgres.Operations;

namespace Bank.CommandLine;

/// <summary>Runs <see cref="ProjectionOperations"/> from the words of a command line.</summary>
internal static class ProjectionCommands
{
    /// <summary>The syntax of the commands.</summary>
    public static string Usage { get; } =
        """
        projections status [NAME]                    what runs, how far it is, what is parked and why
        projections rebuild NAME [--manual] [--no-wait] [--version V]
                                                     fill a new build beside the old one; show it when it has caught up, or when told
        projections switch NAME [--build N] [--version V] [--behind]
                                                     show a build that has caught up; with --behind also one that has not
        projections back NAME [--behind]             show the build that was shown before
        projections drop NAME --build N | --version V [--build N]
                                                     drop a build, or a whole version, that is not shown
        projections verify NAME [--build N] [--version V] [--sample P%]
                                                     fold the journal again and compare; P % of the keys, 100 by default
        projections skip NAME POSITION [--build N]   leave out the event that it is parked at, and go on
        projections retry NAME PARTITION [--build N] try the event again that it is parked at
        projections unpark NAME                      the same on every partition where it is parked
        """;

    /// <summary>Runs one command.</summary>
    /// <param name="args">The words after <c>projections</c>; see <see cref="Usage"/>.</param>
    /// <param name="options">The connection string and the schema; the other options are ignored.</param>
    /// <param name="output">Receives the result.</param>
    /// <param name="error">Receives errors.</param>
    /// <param name="cancellationToken">Ends the waiting; an order that was placed is still carried out.</param>
    /// <returns>0 on success, 1 when <c>verify</c> found a difference, 2 when the command failed or is invalid.</returns>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> args, PostgresProjectionOptions options, TextWriter output, TextWriter error,
        CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            var words = new CommandWords(args);
            var command = Parse(words, new ProjectionOperations(options, output), cancellationToken);
            words.End();
            return await command() ? 0 : 1;
        }
        catch (DaybookException failed)
        {
            await error.WriteLineAsync(failed.Message);
            return 2;
        }
    }

    private static Func<Task<bool>> Parse(CommandWords words, ProjectionOperations run, CancellationToken token) => words.Operand() switch
    {
        "status" => Later(words.Operand(), name => run.StatusAsync(name, token)),
        "rebuild" => Later(
            (Version: words.Number("--version"), Manual: words.Flag("--manual"), Waits: !words.Flag("--no-wait"), Name: words.Name()),
            a => run.RebuildAsync(a.Name, a.Version, a.Manual, a.Waits, token)),
        "switch" => Later(
            (Version: words.Number("--version"), Build: words.Number("--build"), Behind: words.Flag("--behind"), Name: words.Name()),
            a => run.SwitchAsync(a.Name, a.Version, a.Build, a.Behind, token)),
        "back" => Later((Behind: words.Flag("--behind"), Name: words.Name()), a => run.BackAsync(a.Name, a.Behind, token)),
        "drop" => Later((Version: words.Number("--version"), Build: words.Number("--build"), Name: words.Name()),
            a => run.DropAsync(a.Name, a.Version, a.Build, token)),
        "verify" => Verify(words, run, token),
        "skip" => Later((Build: words.Number("--build"), Name: words.Name(), At: words.Position()),
            a => run.SkipAsync(a.Name, a.At, a.Build, token)),
        "retry" => Later((Build: words.Number("--build"), Name: words.Name(), On: words.Partition()),
            a => run.RetryAsync(a.Name, a.On, a.Build, token)),
        "unpark" => Later(words.Name(), name => run.RetryAsync(name, cancellationToken: token)),
        null => throw CommandWords.Invalid($"Specify one of these commands:\n{Usage}"),
        var verb => throw CommandWords.Invalid($"There is no command 'projections {verb}'. The commands are:\n{Usage}"),
    };

    private static Func<Task<bool>> Verify(CommandWords words, ProjectionOperations run, CancellationToken token)
    {
        var (version, build, sample, name) = (words.Number("--version"), words.Number("--build"), words.Percent("--sample"), words.Name());
        return () => run.VerifyAsync(name, version, build, sample ?? 100, token);
    }

    /// <summary>Nothing runs until the whole command line is known to be valid.</summary>
    private static Func<Task<bool>> Later<T>(T arguments, Func<T, Task> operation) => async () =>
    {
        await operation(arguments);
        return true;
    };
}
