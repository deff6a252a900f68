namespace Daybook;

/// <summary>The parts of a <see cref="PlacementRule"/>, and their text. The grammar is in docs/build/placement.md.</summary>
/// <param name="SpreadTenants">The tenants that are not groups; null if no tenant is one.</param>
/// <param name="Separator">Ends the key prefix; null if keys form no groups.</param>
/// <param name="Categories">The categories whose keys form groups; empty for all.</param>
internal readonly record struct PlacementText(string[]? SpreadTenants, char? Separator, string[] Categories)
{
    private const string Separators = ":/-_.|#~";

    /// <summary>The metadata of every ledger has the text, and is limited to 1 KiB.</summary>
    private const int MaxLength = 600;

    /// <summary>Checks and sorts names, so that their order does not matter.</summary>
    public static string[] Names(string[] names)
    {
        ArgumentNullException.ThrowIfNull(names);
        foreach (var name in names)
        {
            if (string.IsNullOrEmpty(name) || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.'))
                throw Invalid($"A placement rule cannot contain the name '{name}'. Names have ASCII letters, digits, '-', '_' and '.'.");
        }
        return [.. names.Distinct().Order(StringComparer.Ordinal)];
    }

    public static PlacementText Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return text.Split(';').Select(ParseClause).Aggregate((left, right) => left.And(right));

        PlacementText ParseClause(string clause) => clause.Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["spread"] => new(null, null, []),
            ["tenant"] => new([], null, []),
            ["tenant", "except", _, ..] and var words => new(ListIn(words[2..]), null, []),
            ["prefix", [var separator]] => new(null, separator, []),
            ["prefix", [var separator], "of", _, ..] and var words => new(null, separator, ListIn(words[3..])),
            _ => throw Invalid($"'{text}' is not a placement rule. Use 'spread', 'tenant', 'tenant except acme,globex', 'prefix :' or " +
                "'prefix : of customer,wallet'. To combine a tenant rule with a prefix rule, separate them with ';'."),
        };

        static string[] ListIn(string[] words) => Names(string.Join(' ', words).Split(',', StringSplitOptions.TrimEntries));
    }

    public PlacementText And(PlacementText other) =>
        (SpreadTenants is not null && other.SpreadTenants is not null) || (Separator is not null && other.Separator is not null)
            ? throw Invalid("A book has at most one tenant rule and one prefix rule. List all tenants or categories in the same rule.")
            : new(SpreadTenants ?? other.SpreadTenants, Separator ?? other.Separator, [.. Categories, .. other.Categories]);

    /// <exception cref="DaybookException">The parts do not make a valid rule.</exception>
    public string Format()
    {
        if (Separator is { } separator && !Separators.Contains(separator, StringComparison.Ordinal))
            throw Invalid($"'{separator}' cannot end a key prefix. Use one of {string.Join(' ', Separators.ToCharArray())}");
        string?[] clauses =
        [
            SpreadTenants is null ? null : "tenant" + ListAfter("except", SpreadTenants),
            Separator is null ? null : $"prefix {Separator}" + ListAfter("of", Categories),
        ];
        var text = string.Join("; ", clauses.OfType<string>().DefaultIfEmpty("spread"));
        return text.Length <= MaxLength ? text
            : throw Invalid($"The placement rule has {text.Length} characters; at most {MaxLength} are allowed. List fewer names.");

        static string ListAfter(string word, string[] names) => names.Length == 0 ? "" : $" {word} {string.Join(',', names)}";
    }

    private static DaybookException Invalid(string message) => new(ErrorCode.InvalidArgument, message);
}
