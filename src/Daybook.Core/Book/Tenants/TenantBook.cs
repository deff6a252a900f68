using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>
/// A book as one tenant sees it (<see cref="TenantExtensions.ForTenant"/>). Keys, tags, unique values, command ids, documents, data
/// subjects and subscriptions are the tenant's own, and nothing else can be reached through it. Thread-safe.
/// </summary>
public sealed class TenantBook : IDaybook
{
    private readonly IDaybook _book;
    private readonly IBookHost _host;
    private readonly TenantScope _scope;

    internal TenantBook(IDaybook book, IBookHost host, TenantScope scope) => (_book, _host, _scope) = (book, host, scope);

    /// <summary>The tenant's name.</summary>
    public string Tenant => _scope.Tenant!;

    /// <summary>The tenant's streams and subscriptions. Stream names must have the form <c>category/key</c>.</summary>
    public IEventStore Streams => field ??= new TenantStreams(_book.Streams, _host, _scope);

    /// <summary>The tenant's data subjects.</summary>
    public IPersonalData PersonalData => field ??= new TenantPersonalData(_host, _scope);

    /// <summary>The documents that a projection has made of the tenant's events.</summary>
    public IReadModel<TDocument> ReadModel<TDocument>()
        where TDocument : class => new InjectedReadModel<TDocument>(() => _host.ReadModels, _scope);

    /// <inheritdoc/>
    public async ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull => _scope.Local(
        await _book.SendAsync(command, _scope.Qualify(id), OptionsIn(_scope, options), cancellationToken).ConfigureAwait(false), id);

    /// <inheritdoc/>
    public async ValueTask<Outcome> SendAsync(
        string name, ReadOnlyMemory<byte> body, CommandId id, CommandOptions? options = null,
        CancellationToken cancellationToken = default) => _scope.Local(
        await _book.SendAsync(name, body, _scope.Qualify(id), OptionsIn(_scope, options), cancellationToken).ConfigureAwait(false), id);

    /// <inheritdoc/>
    public async ValueTask<Outcome?> OutcomeOfAsync(CommandId id, StreamId? aggregate = null, CancellationToken cancellationToken = default)
    {
        var stream = aggregate is { } first ? _scope.Qualify(first) : (StreamId?)null;
        return await _book.OutcomeOfAsync(_scope.Qualify(id), stream, cancellationToken).ConfigureAwait(false) is { } outcome
            ? _scope.Local(outcome, id)
            : null;
    }

    /// <inheritdoc/>
    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default) =>
        _book.PositionsOfAsync(accepted, cancellationToken);

    /// <inheritdoc/>
    public async ValueTask<Aggregate<TState>> ReadAsync<TState>(
        object key, StreamVersion? at = null, CancellationToken cancellationToken = default)
        where TState : class => await (await _host.ConnectedAsync(cancellationToken).ConfigureAwait(false))
        .ReadAsync<TState>(key, at, cancellationToken, _scope).ConfigureAwait(false);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken = default) =>
        await (await _host.ConnectedAsync(cancellationToken).ConfigureAwait(false))
            .Moments.ReadAsync(aggregates, cancellationToken, _scope).ConfigureAwait(false);

    ValueTask<JournalOffset> IDaybook.TruncateAsync(PartitionId partition, JournalOffset before, CancellationToken cancellationToken) =>
        throw new DaybookException(ErrorCode.InvalidArgument, "A partition holds the events of all tenants. Truncate the book itself.");

    internal static CommandOptions OptionsIn(TenantScope scope, CommandOptions? options) =>
        options?.Tenant is { } named && named != scope.Tenant ? throw OfOtherTenant() : scope.Qualify(options ?? CommandOptions.None);

    /// <summary>Checks the book of an operation that affects all tenants.</summary>
    internal static void RequireWhole(IDaybook book)
    {
        ArgumentNullException.ThrowIfNull(book);
        if (book is TenantBook)
            throw new DaybookException(ErrorCode.InvalidArgument, "This operation affects all tenants. Call it on the book itself.");
    }

    internal static DaybookException OfOtherTenant() => new(ErrorCode.InvalidArgument,
        $"This book is limited to one tenant, and cannot act for another. Call {nameof(TenantExtensions.ForTenant)} on the book itself.");
}
