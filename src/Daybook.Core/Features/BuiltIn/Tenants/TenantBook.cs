using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>A view of a book that reads and writes only one tenant's data. Get it from <c>ForTenant</c>. It is thread-safe.</summary>
/// <remarks>
/// Keys, tags, unique values, command ids, documents, data subjects and subscriptions are isolated from other tenants, regardless of the
/// caller's scope.
/// </remarks>
public sealed class TenantBook : IDaybook
{
    private readonly IDaybook _book;

    /// <param name="book">The host, or the application's wrapper of it.</param>
    /// <param name="host">The host.</param>
    /// <param name="scope">The scope that each call enters. Only Daybook's own code uses a view without a tenant.</param>
    internal TenantBook(IDaybook book, ITenantHost host, TenantScope scope) => (_book, Host, Scope) = (book, host, scope);

    /// <summary>The tenant's name.</summary>
    public string Tenant => Scope.Tenant!;

    /// <summary>
    /// Reads, appends to and subscribes to this tenant's event streams directly. Stream names must have the form <c>category/key</c>, such
    /// as <c>account/alice</c>.
    /// </summary>
    public IEventStore Streams => field ??= Scope.IsNone ? Host.AllStreams : new TenantStreams(Host, Scope);

    /// <summary>Finds and erases personal data in this tenant's events.</summary>
    public IPersonalData PersonalData => field ??= new TenantPersonalData(Host, Scope);

    internal ITenantHost Host { get; }

    internal TenantScope Scope { get; }

    /// <summary>Gets a read model that contains only this tenant's documents.</summary>
    public IReadModel<TDocument> ReadModel<TDocument>()
        where TDocument : class => Host.ReadModelIn<TDocument>(Scope);

    /// <inheritdoc/>
    public async ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull
    {
        using var entered = Enter();
        return await _book.SendAsync(command, id, OptionsIn(Scope, options), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
    {
        using var entered = Enter();
        return await _book.SendAsync(name, body, id, OptionsIn(Scope, options), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null, CancellationToken cancellationToken = default)
    {
        using var entered = Enter();
        return await _book.OutcomeOfAsync(id, aggregate, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default) =>
        _book.PositionsOfAsync(accepted, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<Aggregate<TState>> ReadAsync<TState>(
        object key, StreamVersion? at = null, CancellationToken cancellationToken = default)
        where TState : class
    {
        using var entered = Enter();
        return await _book.ReadAsync<TState>(key, at, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken = default)
    {
        using var entered = Enter();
        return await _book.ReadTogetherAsync(aggregates, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsOfAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, DateTimeOffset time, CancellationToken cancellationToken = default)
    {
        using var entered = Enter();
        return await _book.ReadTogetherAsOfAsync(aggregates, time, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<TResult> QueryAsync<TResult>(object query, CancellationToken cancellationToken = default)
    {
        using var entered = Enter();
        return await _book.QueryAsync<TResult>(query, cancellationToken).ConfigureAwait(false);
    }

    ValueTask<JournalOffset> IDaybook.TruncateAsync(PartitionId partition, JournalOffset before, CancellationToken cancellationToken) =>
        throw new DaybookException(ErrorCode.InvalidArgument, "A partition holds the events of all tenants. Truncate the book itself.");

    internal static CommandOptions OptionsIn(TenantScope scope, CommandOptions? options) =>
        options?.Tenant is { } named && named != scope.Tenant ? throw OfOtherTenant() : scope.Qualify(options ?? CommandOptions.None);

    /// <summary>Checks the book of an operation that affects all tenants, and the scope of its caller.</summary>
    internal static void RequireWhole(IDaybook book)
    {
        ArgumentNullException.ThrowIfNull(book);
        if (book is TenantBook)
            throw AffectsAll();
        (book as ITenantHost)?.Ambient.RequireNone();
    }

    internal static DaybookException AffectsAll() =>
        new(ErrorCode.InvalidArgument, "This operation affects all tenants. Call it on the book itself.");

    internal static DaybookException OfOtherTenant() => new(ErrorCode.InvalidArgument,
        "This call is limited to one tenant, and cannot act for another. Call ForTenant on the book itself.");

    private IDisposable Enter() => Host.Ambient.Enter(Scope);
}
