using Daybook.Projections;

namespace Daybook;

/// <summary>Filters, sorts, pages, counts and sums the documents of a read model.</summary>
public static class ReadModelExtensions
{
    /// <summary>Starts a query over the documents, in key order. It uses the projection's indexes, if it has any.</summary>
    /// <param name="model">The read model.</param>
    /// <param name="keyPrefix">Limits the query to the keys that start with this text, compared ordinally.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no key can start with the prefix.</exception>
    /// <example>
    /// <code>
    /// var query = balances.Query().Where(b =&gt; b.Amount &gt; 100).OrderByDescending(b =&gt; b.Amount);
    /// var page = await query.PageAsync(20);
    /// if (page.Next is not null)
    ///     page = await query.PageAsync(20, page.Next);
    /// </code>
    /// </example>
    public static DocumentQuery<TDocument> Query<TDocument>(this IReadModel<TDocument> model, string keyPrefix = "")
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(model);
        ArgumentNullException.ThrowIfNull(keyPrefix);
        WellFormed.Check(keyPrefix, "The key prefix");
        return keyPrefix.Contains('\0')
            ? throw new DaybookException(ErrorCode.InvalidArgument, "The key prefix contains U+0000, which no key can contain.")
            : new DocumentQuery<TDocument>(model, keyPrefix);
    }
}
