using System.Collections.Frozen;
using System.Text;
using System.Text.RegularExpressions;

namespace Daybook.Projections.Queries;

/// <summary>
/// What a search takes for the words of a text. The tables are fixed, so that every runtime and server finds the same words; a change needs
/// other names for the indexes. Daybook.Postgres compiles this file too.
/// </summary>
internal static partial class TextWords
{
    /// <summary>Longer words are cut to this many characters.</summary>
    public const int MaxWord = 64;

    /// <summary>How many characters of a document's texts are searched. Their words must fit into a <c>tsvector</c>.</summary>
    public const int MaxText = 200_000;

    /// <summary>How many properties an index can have. PostgreSQL must fit its expression, with these tables, into a row of 8 KB.</summary>
    public const int MaxIndexed = 10;

    /// <summary>The usual punctuation and currency signs among the <see cref="Letters"/>, as in a regular expression.</summary>
    public const string Signs = "\u037E\u0387\u055A-\u055F\u0589-\u058F\u05BE\u05C0\u05C3\u05F3\u05F4\u0606-\u060F\u061B-\u061F" +
        "\u066A-\u066D\u06D4\u0964\u0965\u09F2\u09F3\u0E3F\u0F0B-\u0F12\u104A\u104B\u1360-\u1368\u17D4-\u17D6\u17DB\u30A0\u30FB\uFDFC";

    /// <summary>Combining accents, which are dropped.</summary>
    public static readonly (int First, int Last) Accents = (0x300, 0x36F);

    /// <summary>The characters of words, except for the <see cref="Signs"/>. All others separate words.</summary>
    public static readonly (int First, int Last)[] Letters =
    [
        ('0', '9'), ('a', 'z'), (0xC0, 0xD6), (0xD8, 0xF6), (0xF8, 0x1FFF), (0x2C00, 0x2DFF), (0x3040, 0xD7FF), (0xF900, 0xFDFF),
        (0xFF66, 0xFFDC), (0x10000, 0x1EFFF), (0x20000, 0x3FFFF),
    ];

    /// <summary>From a first character on, each one in lower case and without accents; a dot if it stays.</summary>
    private static readonly (char First, string Plain)[] s_rows =
    [
        ('\u00B5', "μ"),
        ('\u00C0', "aaaaaaæceeeeiiiiðnooooo.ouuuuyþ.aaaaaa.ceeeeiiii.nooooo.ouuuuy.yaaaaaaccccccccddddeeeeeeeeeegggggggghhhhiiiiiiii"),
        ('\u0130', "iiĳ.jjkk.llllllŀ.llnnnnnn.ŋ.ooooooœ.rrrrrrssssssssttttttuuuuuuuuuuuuwwyyyzzzzzz..ɓƃ.ƅ.ɔƈ.ɖɗƌ..ǝəɛƒ.ɠɣ.ɩɨƙ...ɯɲ.ɵ"),
        ('\u01A0', "ooƣ.ƥ.ʀƨ.ʃ..ƭ.ʈuuʊʋƴ.ƶ.ʒƹ...ƽ.......ǆǆ.ǉǉ.ǌǌ.aaiioouuuuuuuuuu.aaaaææǥ.ggkkooooʒʒjǳǳ.ggƕƿnnaaææooaaaaeeeeiiiioooo"),
        ('\u0210', "rrrruuuussttȝ.hhƞ.ȣ.ȥ.aaeeooooooooyy......ⱥȼ.ƚⱦ..ɂ.ƀʉʌɇ.ɉ.ɋ.ɍ.ɏ."),
        ('\u0386', "α.εηι.ο.υωιαβγδεζηθικλμνξοπρ.στυφχψωιυαεηιυ.................σ.......ιυουω"),
        ('\u0400', "ееђгєѕііјљњћкиуџабвгдежзииклмнопрстуфхцчшщъыьэюя.........и......................ее.г...і....киу.ѡ.ѣ.ѥ.ѧ.ѩ.ѫ.ѭ.ѯ."),
        ('\u0470', "ѱ.ѳ.ѵ.ѵѵѹ.ѻ.ѽ.ѿ.ҁ.........ҋ.ҍ.ҏ.ґ.ғ.ҕ.җ.ҙ.қ.ҝ.ҟ.ҡ.ң.ҥ.ҧ.ҩ.ҫ.ҭ.ү.ұ.ҳ.ҵ.ҷ.ҹ.һ.ҽ.ҿ.ӏжжӄ.ӆ.ӈ.ӊ.ӌ.ӎ..ааааӕ.ееә.әәжжзз"),
        ('\u04E0', "ӡ.ииииооө.өөээууууууччӷ.ыыӻ.ӽ.ӿ."),
        ('\u1E00', "aabbbbbbccddddddddddeeeeeeeeeeffgghhhhhhhhhhiiiikkkkkkllllllllmmmmmmnnnnnnnnoooooooopppprrrrrrrrsssssssssstttttt"),
        ('\u1E70', "ttuuuuuuuuuuvvvvwwwwwwwwwwxxxxyyzzzzzzhtwy.ſ..ß.aaaaaaaaaaaaaaaaaaaaaaaaeeeeeeeeeeeeeeeeiiiioooooooooooooooooooo"),
        ('\u1EE0', "oooouuuuuuuuuuuuuuyyyyyyyyỻ.ỽ.ỿ."),
        ('\uFF10', "0123456789.......abcdefghijklmnopqrstuvwxyz......abcdefghijklmnopqrstuvwxyz"),
    ];

    /// <summary>The replacements beyond ASCII, in the order of their characters.</summary>
    public static IEnumerable<(char From, char To)> Replacements =>
        s_rows.SelectMany(row => row.Plain.Select((plain, at) => (From: (char)(row.First + at), To: plain))).Where(each => each.To != '.');

    private static FrozenDictionary<int, char> Plain { get; } = Replacements.ToFrozenDictionary(each => (int)each.From, each => each.To);

    [GeneratedRegex($"[{Signs}]")]
    private static partial Regex Sign { get; }

    /// <summary>The distinct words of some texts.</summary>
    public static IEnumerable<string> Of(IEnumerable<string?> texts)
    {
        var plain = new StringBuilder();
        foreach (var rune in string.Join(' ', texts).EnumerateRunes().Take(MaxText))
        {
            var code = rune.IsAscii ? Rune.ToLowerInvariant(rune).Value : Plain.TryGetValue(rune.Value, out var other) ? other : rune.Value;
            if (code < Accents.First || code > Accents.Last)
                plain.Append(code == 'ß' ? "ss" : IsLetter(code) ? char.ConvertFromUtf32(code) : " ");
        }
        return Sign.Replace(plain.ToString(), " ").Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word.Length <= MaxWord ? word : string.Concat(word.EnumerateRunes().Take(MaxWord))).Distinct();
    }

    private static bool IsLetter(int code) => Array.Exists(Letters, range => range.First <= code && code <= range.Last);
}
