namespace Daybook.Core.Model;

/// <summary>Names the streams of one category. Those used lately are kept, so that naming one again makes no new text.
/// Safe for many threads.</summary>
internal sealed class StreamNames(string category)
{
    private const int Kept = 4096;
    private readonly StreamId[] _recent = new StreamId[Kept]; // each is one reference, so no thread sees half of one
    private readonly int[] _hashes = new int[Kept]; // a miss reads no name, which is rarely in the processor's cache

    /// <exception cref="DaybookException">The key makes no stream name (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public StreamId Of(string key)
    {
        var hash = (int)HashMix.Text(key); // it needs no secret seed, because a collision only costs a new string
        var first = hash & (Kept - 2); // two places for each hash: with one, a fifth of 1,000 keys would miss
        for (var place = first; place < first + 2; place++)
        {
            if (_hashes[place] != hash)
                continue;
            var kept = _recent[place];
            return IsOf(kept.Value, key) ? kept : _recent[place] = StreamId.For(category, key);
        }
        // A name is kept from its second use. Keeping those of a large book would only make them survive collections.
        (_hashes[first], _hashes[first + 1], _recent[first], _recent[first + 1]) = (hash, _hashes[first], default, _recent[first]);
        return StreamId.For(category, key);
    }

    private bool IsOf(string name, string key) =>
        name.Length == category.Length + 1 + key.Length && name.AsSpan(category.Length + 1).SequenceEqual(key);
}
