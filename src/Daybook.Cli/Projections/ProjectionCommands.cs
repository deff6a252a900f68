using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Daybook.Postgres.Operations;

namespace Daybook.Cli.Projections;

/// <summary><c>daybook projections</c>: the words of <see cref="ProjectionOperations"/>.</summary>
internal sealed class ProjectionCommands
{
    private readonly ReadModelPlace _place;
    private readonly Argument<string> _name = new("name") { Description = "The projection." };
    private readonly Option<int?> _version = new("--version")
    {
        HelpName = "N", Description = "The projection version. Default: the current one.",
    };
    private readonly Option<int?> _build = new("--build") { HelpName = "N", Description = "The build number, as 'status' shows it." };
    private readonly Option<bool> _order = new("--order") { Description = "Accept instead that the current build is out of order." };
    private readonly Option<bool> _behind = new("--behind")
    {
        Description = "Switch even if the build has not caught up. Readers then see older data.",
    };

    private ProjectionCommands(ReadModelPlace place) => _place = place;

    public static Command Create(Func<string, string?> variable, TimeProvider? time) =>
        new ProjectionCommands(new ReadModelPlace(variable, time)).All();

    private Command All()
    {
        var pauses = new PauseCommands("projection", name => name, _place.OpenBookAsync);
        var command = new Command("projections",
            "Monitor, pause and resume projections, and rebuild, switch or verify read models in PostgreSQL, while the book runs.")
        {
            Status(), Rebuild(), Switch(), Back(), Drop(), Verify(), Skip(), Retry(), Unpark(), Accept(), pauses.Pause(), pauses.Resume(),
        };
        _place.AddTo(command);
        return command;
    }

    private Command Status()
    {
        var name = new Argument<string?>("name") { Description = "Only this projection or reaction.", Arity = ArgumentArity.ZeroOrOne };
        var report = new RunReport();
        var command = new Command("status", "Show the lag and errors of projections and reactions. Exits with 1 if one is stuck.") { name };
        report.AddTo(command);
        command.SetAction(async (words, token) =>
        {
            var runs = await _place.RunsAsync(words, words.GetValue(name), token).ConfigureAwait(false);
            if (runs.Count > 0 && report.IsDetailed(words) && !_place.IsNode(words)) // the database also knows the progress of rebuilds
                await _place.Database(words).StatusAsync(words.GetValue(name), token).ConfigureAwait(false);
            else
                await report.WriteAsync(words, runs, "No projections or reactions found.").ConfigureAwait(false);
            return RunReport.ExitCodeOf(runs);
        });
        return command;
    }

    private Command Rebuild()
    {
        var manual = new Option<bool>("--manual") { Description = "Keep the old build until 'projections switch'." };
        var noWait = new Option<bool>("--no-wait") { Description = "Do not wait for the rebuild to finish." };
        return Running(
            new Command("rebuild", "Create a new build, and switch to it once it has caught up.") { _name, _version, manual,
                noWait },
            (operations, words, token) => operations.RebuildAsync(
                words.GetRequiredValue(_name), words.GetValue(_version), words.GetValue(manual), waits: !words.GetValue(noWait), token),
            (node, words, token) => words.GetValue(_version) is null && !words.GetValue(manual)
                ? node.RebuildAsync(words.GetRequiredValue(_name), token)
                : throw new DaybookException(ErrorCode.InvalidArgument,
                    "A node always rebuilds its own version and then switches. For --version and --manual, specify the " +
                    "read model database with --postgres."));
    }

    private Command Switch() => Running(
        new Command("switch", "Switch readers to a build that has caught up.") { _name, _version, _build, _behind },
        (operations, words, token) => operations.SwitchAsync(
            words.GetRequiredValue(_name), words.GetValue(_version), words.GetValue(_build), words.GetValue(_behind), token));

    private Command Back() => Running(
        new Command("back", "Switch readers back to the previous build.") { _name, _behind },
        (operations, words, token) => operations.BackAsync(words.GetRequiredValue(_name), words.GetValue(_behind), token));

    private Command Drop() => Running(
        new Command("drop", "Drop a build or a whole version that readers do not use.") { _name, _version, _build },
        (operations, words, token) => operations.DropAsync(
            words.GetRequiredValue(_name), words.GetValue(_version), words.GetValue(_build), token));

    private Command Verify()
    {
        var sample = new Option<int>("--sample")
        {
            HelpName = "P%", Description = "Compare P % of the keys.", DefaultValueFactory = _ => 100, CustomParser = PercentOf,
        };
        var command = new Command("verify", "Replay the events and compare the rows. Exits with 1 if they differ.")
        {
            _name, _version, _build, sample,
        };
        command.SetAction(async (words, token) =>
        {
            var isSound = await _place.Database(words).VerifyAsync(
                words.GetRequiredValue(_name), words.GetValue(_version), words.GetValue(_build), words.GetValue(sample), token)
                .ConfigureAwait(false);
            return isSound ? 0 : 1;
        });
        return command;
    }

    private Command Skip()
    {
        var position = new Argument<Position>("position")
        {
            Description = "The event's position, as 'status' shows it, such as 2@57.", CustomParser = PositionOf,
        };
        return Running(
            new Command("skip", "Skip the failing event and continue.") { _name, position, _build },
            (operations, words, token) => operations.SkipAsync(
                words.GetRequiredValue(_name), words.GetValue(position), words.GetValue(_build), token),
            (node, words, token) => node.SkipAsync(words.GetRequiredValue(_name), words.GetValue(position), token));
    }

    private Command Retry()
    {
        var partition = new Argument<int>("partition") { Description = "The parked partition." };
        return Running(
            new Command("retry", "Retry the failing event of one partition.") { _name, partition, _build },
            (operations, words, token) => operations.RetryAsync(
                words.GetRequiredValue(_name), new PartitionId(words.GetValue(partition)), words.GetValue(_build), token),
            (node, words, token) => node.RetryAsync(words.GetRequiredValue(_name), words.GetValue(partition), token));
    }

    private Command Unpark() => Running(
        new Command("unpark", "Retry in all parked partitions.") { _name },
        (operations, words, token) => operations.RetryAsync(words.GetRequiredValue(_name), cancellationToken: token),
        (node, words, token) => node.RetryAsync(words.GetRequiredValue(_name), null, token));

    private Command Accept() => Running(
        new Command("accept", "Accept that the read model lacks truncated or expired events.") { _name, _order },
        (_, _, _) => throw new DaybookException(ErrorCode.InvalidArgument,
            "This is stored in the book, not in the read model database. Specify a node with --book http://HOST:PORT."),
        (node, words, token) => words.GetValue(_order)
            ? node.AcceptOrderAsync(words.GetRequiredValue(_name), token)
            : node.AcceptAsync(words.GetRequiredValue(_name), token));

    /// <param name="command">The command.</param>
    /// <param name="run">Carries it out in the database.</param>
    /// <param name="ask">Has a node carry it out; null where only the database can.</param>
    private Command Running(Command command, Func<ProjectionOperations, ParseResult, CancellationToken, Task> run,
        Func<NodeProjections, ParseResult, CancellationToken, Task>? ask = null)
    {
        command.SetAction(async (words, token) =>
        {
            if (ask is null || !_place.IsNode(words))
            {
                await run(_place.Database(words), words, token).ConfigureAwait(false);
                return;
            }
            await using var node = _place.Node(words);
            await ask(node, words, token).ConfigureAwait(false);
        });
        return command;
    }

    private static Position PositionOf(ArgumentResult words)
    {
        var text = words.Tokens[0].Value;
        if (!Position.TryParse(text, out var position))
            words.AddError($"'{text}' is not a position; write partition and offset as in 2@57, as the status shows them.");
        return position;
    }

    private static int PercentOf(ArgumentResult words)
    {
        var text = words.Tokens[0].Value;
        if (!int.TryParse(text.TrimEnd('%'), NumberStyles.None, CultureInfo.InvariantCulture, out var percent))
            words.AddError($"'{text}' is not a whole percentage.");
        return percent;
    }
}
