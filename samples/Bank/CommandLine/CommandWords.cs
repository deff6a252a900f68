using System.Globalization;

namespace Bank.CommandLine;

/// <summary>The words after <c>projections</c>. Take the options first, then the operands, then call <see cref="End"/>.</summary>
internal sealed class CommandWords(IEnumerable<string> words)
{
    private readonly List<string> _words = [.. words];

    public bool Flag(string name) => _words.Remove(name);

    public int? Number(string name) => Value(name) is { } text ? Whole(text, name) : null;

    public int? Percent(string name) => Value(name) is { } text ? Whole(text.TrimEnd('%'), name) : null;

    /// <returns>The next word that is not an option, or null.</returns>
    public string? Operand() => _words.FindIndex(word => word is not ['-', ..]) is >= 0 and var at ? Take(at) : null;

    public string Name() => Required("The name of the projection");

    public PartitionId Partition() => new(Whole(Required("The partition"), "The partition"));

    public Position Position()
    {
        var text = Required("The position of the event");
        return text.Split('@') is [var first, var second]
            && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var partition)
            && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
                ? new Position(new PartitionId(partition), new JournalOffset(offset))
                : throw Invalid($"'{text}' is not a position; use the form partition@offset, such as 2@57, as shown in the status.");
    }

    /// <exception cref="DaybookException">There are words left.</exception>
    public void End()
    {
        if (_words.Count > 0)
            throw Invalid($"'{_words[0]}' was not understood.");
    }

    public static DaybookException Invalid(string message) => new(ErrorCode.InvalidArgument, message);

    private static int Whole(string text, string what) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number
            : throw Invalid($"{what} must be a non-negative integer, not '{text}'.");

    private string Required(string what) => Operand() ?? throw Invalid($"{what} is missing.");

    private string? Value(string name)
    {
        var at = _words.FindIndex(word => word?.Split('=')[0] == name);
        if (at < 0)
            return null;
        if (Take(at).Split('=', 2) is [_, var value])
            return value;
        return at < _words.Count ? Take(at) : throw Invalid($"{name} needs a value.");
    }

    private string Take(int at)
    {
        var word = _words[at];
        _words.RemoveAt(at);
        return word;
    }
}
