using Daybook.Projections.Queries;
using static System.FormattableString;

namespace Daybook.Postgres.Documents;

/// <summary>
/// Computes <see cref="TextWords"/> on the server. An index of this expression stays complete whichever release writes the table. The
/// server's own parser would split words in another way, and by its locale.
/// </summary>
internal static class WordsSql
{
    /// <summary><c>translate</c> searches its list for each character, so the common ones come first.</summary>
    private const string Common = " etaoinsrhldcumfpgwybvkxjqz0123456789.,-";

    /// <summary>Characters without a counterpart are dropped.</summary>
    private static readonly string s_from = Common + string.Concat(TextWords.Replacements.Select(each => each.From))
        + string.Concat(Enumerable.Sequence((char)TextWords.Accents.First, (char)TextWords.Accents.Last, (char)1));

    private static readonly string s_to = Common + string.Concat(TextWords.Replacements.Select(each => each.To));

    private static readonly string s_separators =
        $"[^{string.Concat(TextWords.Letters.Select(range => Invariant($"\\U{range.First:x8}-\\U{range.Last:x8}")))}]+";

    /// <summary>The <c>tsvector</c> of some texts of a document.</summary>
    internal static string Of(IEnumerable<QueryProperty> texts)
    {
        var joined = string.Join(" || ' ' || ", texts.Select(text => $"coalesce({PropertySql.Text(text)}, '')"));
        var lower = Invariant($"lower(left({joined}, {TextWords.MaxText}) collate \"C\")");
        var plain = $"case when octet_length({lower}) = length({lower}) then {lower} " +
            $"else replace(translate({lower}, '{s_from}', '{s_to}'), 'ß', 'ss') end";
        var words = $"array_remove(regexp_split_to_array({plain}, '{s_separators}'), '')";
        return Invariant($"array_to_tsvector({words}::varchar({TextWords.MaxWord})[]::text[])");
    }
}
