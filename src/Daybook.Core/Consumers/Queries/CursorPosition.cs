using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>The position that a cursor holds, in a form whose size does not depend on the sort values.</summary>
/// <param name="Key">The key of the page's last document.</param>
/// <param name="Values">Its sort values; <see cref="ShortText.Start"/> for those that are shortened.</param>
/// <param name="Shortened">The long texts, by the index of their sort key.</param>
internal sealed record CursorPosition(string Key, IReadOnlyList<string?> Values, SortedDictionary<int, ShortText> Shortened)
{
    /// <param name="last">The last document of a page.</param>
    /// <param name="next">The first document of the next page.</param>
    /// <param name="order">The sort keys.</param>
    public static CursorPosition Between(QueryPosition last, QueryPosition next, IReadOnlyList<QuerySort> order)
    {
        var (values, shortened, isTie) = (last.Values.ToArray(), new SortedDictionary<int, ShortText>(), true);
        for (var i = 0; i < values.Length; i++)
        {
            var kind = order[i].Property.Kind;
            if (values[i] is { Length: > ShortText.MaxWhole } text)
            {
                if (kind == QueryValueKind.Text)
                    shortened[i] = ShortText.Of(text, isTie ? text.AsSpan().CommonPrefixLength(next.Values[i]) : 0, order[i].IsDescending);
                values[i] = kind == QueryValueKind.Text ? shortened[i].Start : QueryValue.Parse(text, kind)?.Scientific ?? text;
            }
            isTie &= QueryValue.Parse(last.Values[i], kind) == QueryValue.Parse(next.Values[i], kind);
        }
        return new(last.Key, values, shortened);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the position can no longer be found.</exception>
    public async ValueTask<QueryPosition> RestoreAsync<TDocument>(PreparedQuery<TDocument> query, CancellationToken cancellationToken)
        where TDocument : class
    {
        var values = Values.ToArray();
        var last = Shortened.Count == 0 ? null : await query.PositionOfAsync(Key, cancellationToken).ConfigureAwait(false);
        foreach (var (sort, text) in Shortened)
        {
            values[sort] = text.RestoredFrom(last?.Values[sort])
                ?? await SearchAsync(query, values, sort, text, cancellationToken).ConfigureAwait(false);
        }
        return new QueryPosition(Key, values);
    }

    /// <summary>Looks for another document that starts like the text. If none is close, the text's start separates the pages.</summary>
    private static async ValueTask<string> SearchAsync<TDocument>(
        PreparedQuery<TDocument> query, string?[] values, int sort, ShortText text, CancellationToken cancellationToken)
        where TDocument : class
    {
        var (order, isAmbiguous) = (query.Declared.Order, false);
        QueryValue? Parsed(string? value, int i) => QueryValue.Parse(ShortText.Folded(value), order[i].Property.Kind);
        QueryFilter[] range =
        [
            new(order[sort].Property, ExpressionType.GreaterThanOrEqual, text.Start),
            new(order[sort].Property, ExpressionType.LessThanOrEqual, text.Start + ShortText.Greatest),
        ];
        await foreach (var (_, others) in query.SearchAsync(sort, range, cancellationToken).ConfigureAwait(false))
        {
            if (text.RestoredFrom(others[sort]) is { } restored)
                return restored;
            isAmbiguous |= ShortText.Folded(others[sort])?.StartsWith(ShortText.Folded(text.Start)!, StringComparison.Ordinal) == true
                && Enumerable.Range(0, sort).All(i => Parsed(others[i], i) == Parsed(values[i], i));
        }
        return !isAmbiguous ? text.Start : throw new DaybookException(ErrorCode.InvalidArgument,
            "The documents on both sides of the cursor were changed or deleted, and their sort values were too long for the cursor to " +
            "hold. Request the first page, without a cursor.");
    }
}
