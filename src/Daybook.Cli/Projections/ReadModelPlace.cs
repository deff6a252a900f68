using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Nodes;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Postgres.Operations;
using Daybook.Projections;

namespace Daybook.Cli.Projections;

/// <summary>The options that name where projections and reactions are watched and operated: the database of their read models and
/// checkpoints, or a node that runs them.</summary>
/// <param name="variable">Looks up an environment variable.</param>
/// <param name="time">The clock; null for the system's.</param>
internal sealed class ReadModelPlace(Func<string, string?> variable, TimeProvider? time)
{
    private readonly ReadModelOptions _database = new(variable);
    private readonly NodePlace _node = new(variable, ", or a book in PostgreSQL, or the read model database with --postgres");

    /// <summary>Adds them to a command and those below it.</summary>
    public void AddTo(Command command)
    {
        foreach (var option in new Option[] { _database.Connection, _database.Schema }.Concat(_node.Options))
        {
            option.Recursive = true;
            command.Options.Add(option);
        }
    }

    /// <summary>Whether a node is asked, and not the database.</summary>
    public bool IsNode(ParseResult words) => _node.Find(words) is not (null or BookAddress.InPostgres);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the place is no node.</exception>
    public NodeProjections Node(ParseResult words) => new(_node.Connect(words), words.InvocationConfiguration.Output);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: none is named, or a node in its place.</exception>
    public ProjectionOperations Database(ParseResult words)
    {
        if (IsNode(words))
            throw new DaybookException(ErrorCode.InvalidArgument,
                "This command does not work on a node or a folder. Specify the read model database with --postgres, and omit --book.");
        var options = _node.Find(words) is BookAddress.InPostgres book && words.GetValue(_database.Connection) is null
            ? _database.At(book.Database, words)
            : _database.Find(words) ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"Specify the read model database with --postgres or the variable {ReadModelOptions.Variable}.");
        return new ProjectionOperations(options, words.InvocationConfiguration.Output, time);
    }

    /// <summary>Opens the book itself for a change: through a node, or in its store.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no book is named.</exception>
    public async Task<BookOperations> OpenBookAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var address = _node.Find(words) ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "This is stored in the book, not in the read model database. Specify a node or a stopped book with --book.");
        if (address is not BookAddress.Stored stored)
            return _node.Connect(words);
        var book = await AttachedBook.OpenWritableAsync(stored, cancellationToken).ConfigureAwait(false);
        try
        {
            await book.Stored.ExpectNotDeletedAsync(cancellationToken).ConfigureAwait(false);
            return BookOperations.Of(book.Stored, keys: null, book.ExpectReadableAsync);
        }
        catch
        {
            await book.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>What runs on each partition.</summary>
    /// <param name="words">The command line.</param>
    /// <param name="name">One projection or reaction; null for all.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: nothing has that name.</exception>
    public async Task<IReadOnlyList<WatchedRun>> RunsAsync(ParseResult words, string? name, CancellationToken cancellationToken)
    {
        var all = await AllRunsAsync(words, cancellationToken).ConfigureAwait(false);
        var found = all.FindAll(each => name is null || each.Run.Name == name);
        if (found.Count > 0 || name is null)
            return found;
        var names = string.Join(", ", all.Select(each => $"'{each.Run.Name}'").Distinct());
        throw new DaybookException(ErrorCode.UnknownType,
            $"The projection '{name}' does not exist; {(all.Count == 0 ? "none has run yet" : $"there are: {names}")}.");
    }

    /// <summary>Whether a book in a folder is named, which shows only its abandoned reactions.</summary>
    public bool IsFolder(ParseResult words) => _node.Find(words) is BookAddress.InFolder;

    /// <summary>The runs of reactions. The abandoned ones are recorded in the book, and not with the read models.</summary>
    public async Task<List<WatchedRun>> ReactionsAsync(ParseResult words, CancellationToken cancellationToken)
    {
        var runs = IsFolder(words) ? [] : await AllRunsAsync(words, cancellationToken).ConfigureAwait(false);
        runs.RemoveAll(each => !each.Run.IsReaction);
        if (_node.Find(words) is not BookAddress.Stored address)
            return runs;
        try
        {
            await using var book = await AttachedBook.OpenAsync(address, cancellationToken).ConfigureAwait(false);
            var running = runs.Where(each => !each.IsSilent).Select(each => each.Run);
            var abandoned = await ProjectionRun.AbandonedAsync(ConsumerRegistry.Of(book.Stored), running, cancellationToken)
                .ConfigureAwait(false);
            runs.RemoveAll(each => abandoned.Exists(run => run.Name == each.Run.Name && run.Partition == each.Run.Partition));
            runs.AddRange(abandoned.Select(run => new WatchedRun(run)));
            await NoteUnreportedPausesAsync(words, book, runs, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (!IsFolder(words)) // the user may have access to the read models only
        {
            await words.InvocationConfiguration.Error.WriteLineAsync($"Abandoned reactions are not listed. {e.Message}")
                .ConfigureAwait(false);
        }
        return runs;
    }

    /// <summary>No process of a stopped book reports that a reaction is paused.</summary>
    private static async Task NoteUnreportedPausesAsync(
        ParseResult words, AttachedBook book, List<WatchedRun> runs, CancellationToken token)
    {
        var names = (await PauseRecord.ReadAsync(book.Coordinator, token).ConfigureAwait(false)).Consumers.Select(each => each.Name)
            .Where(name => name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal))
            .Except(runs.Where(each => each.IsPaused).Select(each => each.Run.Name));
        foreach (var name in names)
            await words.InvocationConfiguration.Error.WriteLineAsync($"'{name}' is paused. See 'daybook pauses'.").ConfigureAwait(false);
    }

    private async Task<List<WatchedRun>> AllRunsAsync(ParseResult words, CancellationToken cancellationToken)
    {
        if (!IsNode(words))
            return [.. (await Database(words).RunsAsync(null, cancellationToken).ConfigureAwait(false)).Select(WatchedRun.Of)];
        await using var node = Node(words);
        return [.. (await node.RunsAsync(cancellationToken).ConfigureAwait(false)).Select(run => new WatchedRun(run))];
    }
}
