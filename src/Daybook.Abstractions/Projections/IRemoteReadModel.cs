namespace Daybook.Projections;

/// <summary>A read model whose server sends every row of a query, even if the reader stops early. So a reader says where it ends.</summary>
internal interface IRemoteReadModel<TDocument>
    where TDocument : class
{
    /// <summary>False for a wrapper of another kind of read model.</summary>
    bool IsRemote => true;

    /// <summary>Like <see cref="IReadModel{TDocument}.QueryAsync"/>, but the server sends only the keys with a prefix.</summary>
    IAsyncEnumerable<KeyValuePair<string, TDocument>> RangeAsync(
        string prefix, string? from, bool descending, int limit, CancellationToken cancellationToken);
}
