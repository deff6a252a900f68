using Daybook.Core.Log;
using Daybook.Core.Operations;

namespace Daybook.Core.Features;

/// <summary>Finds recorded commands in all partitions, and joins the records of each. It takes and returns stored names and ids.</summary>
internal sealed class CommandFinder(ICommandJournals journals)
{
    public const int DefaultLimit = 100, MostRejections = 10_000;

    /// <summary>The most records of one correlation that are taken from a partition.</summary>
    private const int MostCorrelated = 5000;

    /// <summary>Searches a running book through its owners, and a stored one directly.</summary>
    public static async Task<CommandFinder> OfAsync(IBookSource book, CancellationToken cancellationToken) => book is RunningBook running
        ? new(new OwnerJournals(await running.ConnectedAsync(cancellationToken).ConfigureAwait(false)))
        : new(new StoredJournals(book.Stored!, await book.Stored!.ReadMapAsync(cancellationToken).ConfigureAwait(false)));

    /// <summary>The name of a command's type; null if its record has only a fingerprint that this process does not know.</summary>
    public string? TypeOf(LoggedCommand command) =>
        RejectionHeaders.CommandOf(command.Outcome, command.Header) ?? journals.TypeOf(command.Header.Fingerprint);

    /// <param name="id">The command.</param>
    /// <param name="first">Its first aggregate; null to ask all partitions.</param>
    /// <param name="cancellationToken">Stops searching.</param>
    /// <returns>Null if no partition remembers it.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.CommandIdReused"/>: several commands have the id.</exception>
    public async Task<LoggedCommand?> FindAsync(CommandId id, StreamId? first, CancellationToken cancellationToken)
    {
        var asked = first is { } stream ? [journals.Map.Of(stream)] : journals.Map.All;
        var found = await InEachAsync(asked, partition => journals.FindAsync(partition, id, cancellationToken).AsTask())
            .ConfigureAwait(false);
        var copies = found.OfType<LoggedCommand>().ToList();
        if (copies.DistinctBy(copy => copy.Identity).Count() is > 1 and var count)
            throw new DaybookException(ErrorCode.CommandIdReused,
                $"{count} commands for aggregates in different partitions have the id {id}. Pass the stream of your command's first " +
                "aggregate.");
        return copies is [{ Outcome: Outcome.Accepted }, ..]
            ? await WithStreamsAsync(copies, cancellationToken).ConfigureAwait(false)
            : copies.FirstOrDefault();
    }

    /// <summary>The rejections and conflicts that name a stream, newest first. Each is recorded in the partition of its first aggregate,
    /// which may be any.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the limit is out of range.</exception>
    public async Task<(List<LoggedCommand> Commands, bool HasMore, bool HasUnattributed)> RejectionsAsync(
        StreamId stream, int limit, DateTimeOffset? until, bool opensDetails, CancellationToken cancellationToken)
    {
        if (limit is < 1 or > MostRejections)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The limit must be from 1 to {MostRejections}, but is {limit}.");
        var search = new CommandSearch(SearchKind.Rejections, stream.Value)
        {
            Most = Math.Min(limit + 1, CommandSearch.MostCommands), Time = until ?? DateTimeOffset.MaxValue,
            WantsUnattributed = true, OpensDetails = opensDetails,
        };
        var pages = await InEachAsync(journals.Map.All, each => ReadAsync(each, search, limit + 1, long.MaxValue, cancellationToken))
            .ConfigureAwait(false);
        var all = pages.SelectMany(page => page.Commands).OrderByDescending(command => command.Time)
            .DistinctBy(command => command.Identity).ToList();
        return ([.. all.Take(limit)], all.Count > limit || pages.Exists(page => page.Next is not null),
            pages.Exists(page => page.HasUnattributed));
    }

    /// <summary>The commands with a correlation id, in any order.</summary>
    /// <param name="correlation">The id.</param>
    /// <param name="records">About how many records to read in each partition at most, from its end.</param>
    /// <param name="cancellationToken">Stops searching.</param>
    public async Task<(List<LoggedCommand> Commands, bool HasStopped, bool MayLackRecords)> CorrelatedAsync(
        string correlation, long records, CancellationToken cancellationToken)
    {
        var search = new CommandSearch(SearchKind.Correlation, correlation);
        var pages = await InEachAsync(journals.Map.All, each => ReadAsync(each, search, MostCorrelated, records, cancellationToken))
            .ConfigureAwait(false);
        var (hasStopped, mayLack) = (pages.Exists(page => page.Next is not null), pages.Exists(page => page.MayLackRecords));
        var commands = LoggedCommand.Join([.. pages.SelectMany(page => page.Commands)])
            .ConvertAll(each => (hasStopped || mayLack) && each.Streams is [] ? each with { LacksStreams = true } : each);
        return (commands, hasStopped, mayLack);
    }

    /// <summary>Reads the records of an accepted command: first where its outcome is, then in the participants that those name.</summary>
    private async Task<LoggedCommand> WithStreamsAsync(List<LoggedCommand> copies, CancellationToken cancellationToken)
    {
        var (command, search) = (copies[0], new CommandSearch(SearchKind.Command, copies[0].Id.ToString()));
        var positions = copies.Select(copy => ((Outcome.Accepted)copy.Outcome!).Position).ToDictionary(position => position.Partition);
        var pages = await InEachAsync(positions.Keys, each => SearchAsync(each, search with { Offset = positions[each].Offset }))
            .ConfigureAwait(false);
        var decisions = pages.SelectMany(page => page.Commands).Where(record => record.Outcome is not null).ToList();
        var others = decisions.SelectMany(decision => decision.Participants).Except(positions.Keys).ToList();
        search = search with
        {
            Transaction = decisions.FirstOrDefault()?.Transaction, Time = new DateTimeOffset(command.Header.TimeTicks, TimeSpan.Zero),
        };
        pages.AddRange(await InEachAsync(others, partition => SearchAsync(partition, search)).ConfigureAwait(false));
        return LoggedCommand.Join([.. pages.SelectMany(page => page.Commands)]).Find(each => each.Identity == command.Identity) is { } whole
            ? whole with { Outcome = command.Outcome, LacksStreams = pages.Exists(page => page.MayLackRecords) }
            : command;

        Task<CommandPage> SearchAsync(PartitionId partition, CommandSearch each) =>
            journals.SearchAsync(partition, each, cancellationToken).AsTask();
    }

    /// <summary>Reads pages until it has enough. They cover more and more of the journal while they have few matches.</summary>
    private async Task<CommandPage> ReadAsync(
        PartitionId partition, CommandSearch search, int enough, long records, CancellationToken cancellationToken)
    {
        var (found, hasUnattributed) = (new List<LoggedCommand>(), false);
        while (true)
        {
            var page = await journals.SearchAsync(partition, search, cancellationToken).ConfigureAwait(false);
            found.AddRange(page.Commands);
            (records, hasUnattributed) = (records - page.Read, hasUnattributed || page.HasUnattributed);
            if (page.Next is null || found.Count >= enough || records <= 0)
                return page with { Commands = found, HasUnattributed = hasUnattributed };
            var isDense = page.Commands.Count > search.Most / 8;
            search = search with
            {
                Offset = page.Next, WantsUnattributed = search.WantsUnattributed && !hasUnattributed,
                Span = isDense ? CommandSearch.LeastSpan : Math.Min(8 * search.Span, CommandSearch.MostSpan),
            };
        }
    }

    private async Task<List<T>> InEachAsync<T>(IEnumerable<PartitionId> partitions, Func<PartitionId, Task<T>> read)
    {
        var results = new List<T>();
        foreach (var some in partitions.Chunk(journals.AtOnce))
            results.AddRange(await Task.WhenAll(some.Select(read)).ConfigureAwait(false));
        return results;
    }
}
