using System.Text;

namespace Bank.Input;

/// <summary>Unicode's form NFC, for characters below U+10000. The Bank runs without ICU, where <see cref="string.Normalize()"/> does
/// nothing.</summary>
internal static class Accents
{
    private const int FirstSyllable = 0xAC00, Vowels = 21, Finals = 28;

    /// <summary>The longest run of marks in Unicode's stream-safe text. It keeps the sorting linear.</summary>
    private const int MaxMarks = 30;

    private static readonly Dictionary<(char, char), char> Pairs = [];
    private static readonly Dictionary<char, string> Parts = [];
    private static readonly Dictionary<char, int> Classes = [];

    static Accents()
    {
        using var reader = new StreamReader(typeof(Accents).Assembly.GetManifestResourceStream("Bank.Input.compositions.txt")!);
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        foreach (var word in lines.Where(line => line[0] != '#').SelectMany(line => line.Split(' ')))
        {
            var character = Characters(word[..4])[0];
            var value = Characters(word[5..]);
            if (word[4] == ':')
                Classes[character] = value[0];
            else
                Parts[character] = value;
            if (word[4] == '=')
                Pairs[(value[0], value[1])] = character;
        }

        static string Characters(string hex) => Encoding.BigEndianUnicode.GetString(Convert.FromHexString(hex));
    }

    public static string Composed(string text)
    {
        if (Ascii.IsValid(text))
            return text;
        var parts = new List<char>(text.Length);
        Decompose(text, parts);
        var composed = new List<char>(parts.Count);
        var letter = -1;
        foreach (var c in parts)
        {
            var reachesLetter = letter >= 0 && (letter == composed.Count - 1 || ClassOf(composed[^1]) < ClassOf(c));
            if (reachesLetter && Joined(composed[letter], c) is { } joined)
            {
                composed[letter] = joined;
                continue;
            }
            if (ClassOf(c) == 0)
                letter = composed.Count;
            composed.Add(c);
        }
        return string.Concat(composed);
    }

    /// <summary>Splits characters into letters and marks, and sorts the marks of each letter by their class.</summary>
    private static void Decompose(string text, List<char> parts)
    {
        foreach (var c in text)
        {
            if (Parts.TryGetValue(c, out var own))
            {
                Decompose(own, parts);
                continue;
            }
            var at = parts.Count;
            while (ClassOf(c) > 0 && at > Math.Max(0, parts.Count - MaxMarks) && ClassOf(parts[at - 1]) > ClassOf(c))
                at--;
            parts.Insert(at, c);
        }
    }

    private static int ClassOf(char c) => Classes.GetValueOrDefault(c);

    /// <summary>The syllables of Hangul are computed from their letters.</summary>
    private static char? Joined(char first, char second) => (first, second) switch
    {
        ( >= '\u1100' and <= '\u1112', >= '\u1161' and <= '\u1175') =>
            (char)(FirstSyllable + ((((first - '\u1100') * Vowels) + second - '\u1161') * Finals)),
        ( >= '\uAC00' and <= '\uD7A3', >= '\u11A8' and <= '\u11C2') when (first - FirstSyllable) % Finals == 0 =>
            (char)(first + second - '\u11A7'),
        _ => Pairs.TryGetValue((first, second), out var joined) ? joined : null,
    };
}
