namespace Daybook.Core.Model;

/// <summary>Names the streams of one category. Those used lately are kept, so that naming one again makes no new text.
/// Safe for many threads.</summary>
internal sealed class StreamNames(string category)
{
    private const int Kept = 4096;
    private readonly StreamId[] _recent = new StreamId[Kept]; // each is one reference, so no thread sees half of one

    /// <exception cref="DaybookException">The key makes no stream name (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public StreamId Of(string key)
    {
        var place = string.GetHashCode(key.AsSpan()) & (Kept - 2); // two places for each hash: with one, a fifth of 1,000 keys would miss
        var (newer, older) = (_recent[place], _recent[place + 1]);
        if (IsOf(newer.Value, key))
            return newer;
        if (IsOf(older.Value, key))
            return older;
        var named = StreamId.For(category, key);
        (_recent[place], _recent[place + 1]) = (named, newer);
        return named;
    }

    private bool IsOf(string name, string key) =>
        name.Length == category.Length + 1 + key.Length && name.AsSpan(category.Length + 1).SequenceEqual(key);
}
