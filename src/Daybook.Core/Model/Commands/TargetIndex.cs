namespace Daybook.Core.Model;

/// <summary>Finds which of many aggregates the key of an emission means, in a time that does not grow with their number.</summary>
internal sealed class TargetIndex
{
    /// <summary>Up to this many targets it costs less to look at each.</summary>
    public const int Few = 8;

    private readonly Dictionary<int, int> _lastByHash = [];
    private readonly List<int> _previous = []; // for each target, the one before it whose key has the same hash
    private readonly List<int> _found = [];
    private bool _hasPreviewNames;

    /// <summary>Replaces its content.</summary>
    public TargetIndex Of(ReadOnlySpan<Target> targets)
    {
        _lastByHash.Clear();
        _previous.Clear();
        _hasPreviewNames = false;
        for (var i = 0; i < targets.Length; i++)
        {
            _hasPreviewNames |= targets[i].Naming == KeyNaming.Preview;
            var hash = string.GetHashCode(targets[i].Key);
            _previous.Add(_lastByHash.GetValueOrDefault(hash, -1));
            _lastByHash[hash] = i;
        }
        return this;
    }

    /// <summary>The targets that a key may name, in their order. They are valid until the next call.</summary>
    /// <param name="key">The key.</param>
    /// <param name="text">Its exact text; null for a stream.</param>
    public List<int> Candidates(object key, string? text)
    {
        _found.Clear();
        if (key is StreamId { Value: var name })
        {
            for (var slash = name.IndexOf('/'); slash >= 0; slash = name.IndexOf('/', slash + 1))
                Add(name.AsSpan(slash + 1));
        }
        else
        {
            Add(text);
            if (_hasPreviewNames)
                Add(KeyText.Of(key, KeyNaming.Preview));
        }
        _found.Sort();
        return _found;
    }

    private void Add(ReadOnlySpan<char> key)
    {
        for (var i = _lastByHash.GetValueOrDefault(string.GetHashCode(key), -1); i >= 0 && !_found.Contains(i); i = _previous[i])
            _found.Add(i);
    }
}
