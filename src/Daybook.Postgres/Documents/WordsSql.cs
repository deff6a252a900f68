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

    private static readonly string s_from = Common + string.Concat(TextWords.Replacements.Select(each => each.From));
    private static readonly string s_to = Common + string.Concat(TextWords.Replacements.Select(each => each.To));

    private static readonly string s_separators =
        $"[^{string.Concat(TextWords.Letters.Select(range => Invariant($"\\U{range.First:x8}-\\U{range.Last:x8}")))}]|[{TextWords.Signs}]";

    /// <summary>The <c>tsvector</c> of some texts of a document.</summary>
    internal static string Of(IEnumerable<QueryProperty> texts)
    {
        var joined = string.Join(" || ' ' || ", texts.Select(text => $"coalesce({PropertySql.Text(text)}, '')"));
        var lower = Invariant($"lower(left({joined}, {TextWords.MaxText}) collate \"C\")");
        var from = $"case when ({joined}) ~ '[^\\x01-\\x7f]' then '{s_from}' else '' end"; // ASCII needs no search of the list
        var accents = Invariant($"[\\u{TextWords.Accents.First:x4}-\\u{TextWords.Accents.Last:x4}]");
        var plain = $"regexp_replace(replace(translate({lower}, {from}, '{s_to}'), 'ß', 'ss'), '{accents}', '', 'g')";
        var words = $"array_remove(regexp_split_to_array({plain}, '{s_separators}'), '')";
        return Invariant($"array_to_tsvector({words}::varchar({TextWords.MaxWord})[]::text[])");
    }
}
