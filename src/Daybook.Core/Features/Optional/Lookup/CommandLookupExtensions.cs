using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook;

/// <summary>Extension methods that look up recorded commands, for example to find out why one was rejected.</summary>
/// <remarks>In a tenant's scope, they find only that tenant's commands.</remarks>
public static class CommandLookupExtensions
{
    /// <summary>
    /// Looks up a command by its id, and returns its outcome, time, type, aggregates and user; null if it is not found. If you need only
    /// the outcome, <c>OutcomeOfAsync</c> is cheaper.
    /// </summary>
    /// <param name="book">The opened or injected book, or a tenant's.</param>
    /// <param name="id">The id that the command was sent with.</param>
    /// <param name="aggregate">The command's first aggregate; null to ask all partitions.</param>
    /// <param name="cancellationToken">Stops the search.</param>
    /// <returns>Null if the command was never recorded, or is older than <see cref="DaybookOptions.CommandRetention"/> and forgotten.
    /// </returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.CommandIdReused"/>: several commands have the id; pass the aggregate.
    /// </exception>
    public static async ValueTask<CommandRecord?> FindCommandAsync(
        this IDaybook book, CommandId id, StreamId? aggregate = null, CancellationToken cancellationToken = default)
    {
        var (client, scope) = await ConnectAsync(book, cancellationToken).ConfigureAwait(false);
        var finder = new CommandFinder(new OwnerJournals(client));
        var first = aggregate is { } stream && !scope.IsNone ? scope.Qualify(stream) : aggregate;
        return await finder.FindAsync(scope.Qualify(id), first, cancellationToken).ConfigureAwait(false) is { } found
            ? CommandRecord.Of(found, finder.TypeOf(found), scope, id)
            : null;
    }

    /// <summary>Lists the commands for an aggregate that were rejected or had a version conflict, newest first.</summary>
    /// <remarks>
    /// The aggregate need not be the command's first, and need not exist. The list covers <see cref="DaybookOptions.CommandRetention"/>,
    /// and may include older commands. Rejections by a behavior and failed commands are not recorded, so they are not listed. In a tenant's
    /// scope, the commands have their stored ids (<see cref="TenantExtensions.InScopeOf"/>).
    /// </remarks>
    /// <param name="book">The opened or injected book, or a tenant's.</param>
    /// <param name="stream">The aggregate's stream, such as <c>account/alice</c>.</param>
    /// <param name="limit">The most commands to return, from 1 to 10,000.</param>
    /// <param name="until">Leaves out commands after this time; null for none.</param>
    /// <param name="cancellationToken">Stops the search.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the aggregate or the limit is invalid.</exception>
    public static async ValueTask<RejectionList> RejectionsOfAsync(this IDaybook book, StreamId stream,
        int limit = CommandFinder.DefaultLimit, DateTimeOffset? until = null, CancellationToken cancellationToken = default)
    {
        RequestCheck.Stream(stream);
        var (client, scope) = await ConnectAsync(book, cancellationToken).ConfigureAwait(false);
        return await ListAsync(client, scope, scope.IsNone ? stream : scope.Qualify(stream), limit, until, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <inheritdoc cref="RejectionsOfAsync(IDaybook, StreamId, int, DateTimeOffset?, CancellationToken)" path="/*[not(self::param)]"/>
    /// <typeparam name="TState">The aggregate's state.</typeparam>
    /// <param name="book">The opened or injected book, or a tenant's.</param>
    /// <param name="key">The aggregate's key, as for <c>ReadAsync</c>.</param>
    /// <param name="limit">The most commands to return, from 1 to 10,000.</param>
    /// <param name="until">Leaves out commands after this time; null for none.</param>
    /// <param name="cancellationToken">Stops the search.</param>
    public static async ValueTask<RejectionList> RejectionsOfAsync<TState>(this IDaybook book, object key,
        int limit = CommandFinder.DefaultLimit, DateTimeOffset? until = null, CancellationToken cancellationToken = default)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(key);
        var (client, scope) = await ConnectAsync(book, cancellationToken).ConfigureAwait(false);
        var stream = await new KeyedStreams(client.Models, client.Partitions)
            .OfAsync(client.Models.Now.Aggregate(typeof(TState)), key, scope, cancellationToken).ConfigureAwait(false);
        return await ListAsync(client, scope, stream, limit, until, cancellationToken).ConfigureAwait(false);
    }

    private static async ValueTask<RejectionList> ListAsync(
        BookClient client, TenantScope scope, StreamId stream, int limit, DateTimeOffset? until, CancellationToken cancellationToken)
    {
        var finder = new CommandFinder(new OwnerJournals(client));
        var (commands, hasMore, hasUnattributed) =
            await finder.RejectionsAsync(stream, limit, until, opensDetails: true, cancellationToken).ConfigureAwait(false);
        return new([.. commands.Select(each => CommandRecord.Of(each, finder.TypeOf(each), scope, each.Id))], hasMore, hasUnattributed);
    }

    private static async ValueTask<(BookClient Client, TenantScope Scope)> ConnectAsync(IDaybook book, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(book);
        var own = book as TenantBook;
        if ((own?.Host ?? ITenantHost.Behind(book)) is not IBookHost host)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{book.GetType().Name}' cannot look up commands. Use the book that Daybook opened or injected, or a wrapper whose " +
                $"{nameof(IDaybook.Streams)} returns that book's event store.");
        var scope = own?.Scope ?? host.Ambient.DataScope;
        return (await host.ConnectedAsync(cancellationToken).ConfigureAwait(false), scope);
    }
}
