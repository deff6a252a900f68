namespace Daybook.Projections.Queries;

/// <summary>Skips matches by reading them, in steps that bound the memory.</summary>
internal static class QueryOffset
{
    private const int Step = 10_000;

    public static async ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>> FindAsync<TDocument>(
        Func<QueryPosition?, int, ValueTask<IReadOnlyList<(QueryPosition Position, TDocument Document)>>> find, long offset, int limit)
    {
        QueryPosition? after = null;
        for (; offset >= Step; offset -= Step)
        {
            if (await find(after, Step).ConfigureAwait(false) is not { Count: Step } skipped)
                return [];
            after = skipped[^1].Position;
        }
        return [.. (await find(after, (int)offset + limit).ConfigureAwait(false)).Skip((int)offset)];
    }
}
