using Daybook.Projections;

namespace Daybook.Testing.Compliance;

public abstract partial class ProjectionCompliance
{
    private const int ShortCursor = 600;

    /// <summary>
    /// Checks that a paging cursor stays short even with long sort values, and still works after the page's last document is changed or
    /// deleted.
    /// </summary>
    public async Task Query_pages_past_long_sort_values_that_change()
    {
        var (wide, faces) = (new string('床', 600), "x" + string.Concat(Enumerable.Repeat("😀", 200)));
        string?[] titles =
        [
            "a", "b" + wide, "c\0" + wide, faces + "1", faces + "2" + wide, wide, wide + "1" + wide, wide + "2", wide + "2",
            wide + "3", null,
        ];
        Offer[] offers =
            [.. titles.Select((title, i) => new Offer($"{(char)('a' + i)}") { Title = title, Weight = i < 8 ? 1e300 : 2e300 })];
        var (model, change) = await OffersAsync(offers);
        (DocumentQuery<Offer> Query, string Keys)[] orders =
        [
            (model.Query().OrderBy(o => o.Title), "abcdefghijk"), (model.Query().OrderByDescending(o => o.Title), "kjhigfedcba"),
            (model.Query().OrderByDescending(o => o.Weight).ThenBy(o => o.Title), "ijkabcdefgh"),
        ];

        foreach (var (query, keys) in orders)
        {
            for (var size = 1; size < keys.Length; size++)
            {
                var cursor = (await query.PageAsync(size)).Next!;
                Expect.True(cursor.Length < ShortCursor, $"a short cursor, not one of {cursor.Length} characters,");
                var (last, rest) = (offers[keys[size - 1] - 'a'], keys[size..]);
                foreach (var edit in new object[] { last, last with { Title = last.Title + "!" }, last.Id })
                {
                    await change([edit]);
                    var found = (await query.PageAsync(100, cursor)).Items.Select(item => item.Key);
                    // A document whose sort value has changed may appear again.
                    Expect.Equal(rest, string.Concat(found.Where(key => key != last.Id || ReferenceEquals(edit, last))));
                }
                await change([last]);
            }
        }
    }

    /// <summary>
    /// Checks that paging either resumes at exactly the right place or rejects the cursor, after the documents around the cursor are
    /// deleted.
    /// </summary>
    /// <remarks>This applies to a cursor whose sort values were shortened. The query may find its position from other documents.</remarks>
    public async Task Query_never_guesses_the_place_of_a_cursor()
    {
        var (start, middle) = (new string('s', 500), new string('m', 500));
        static Offer Titled(string key, string title) => new(key) { Title = title };
        var (model, change) = await OffersAsync(Titled("a", start + "a"), Titled("b", start + middle + "10"),
            Titled("c", start + middle + "11"), Titled("d", start + middle + "20"), Titled("e", "z"));
        var query = model.Query().OrderBy(o => o.Title);
        var cursor = (await query.PageAsync(2)).Next;
        async Task<string> RestAsync() => string.Concat((await query.PageAsync(10, cursor)).Items.Select(item => item.Key));

        await change(["b", "c"]);
        Expect.Equal("de", await RestAsync());
        await change(["d"]);
        await ExpectInvalidAsync("both sides of the cursor", query, cursor: cursor);
        await change(["a"]);
        Expect.Equal("e", await RestAsync());
    }
}
