using System.Collections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Primitives;

namespace Daybook.AspNetCore;

/// <summary>Replaces the headers of a request while a route builds its command, and notes which ones it looks up by name. Proxies change
/// many others between attempts, so only these can tell two requests apart.</summary>
internal sealed class WatchedHeaders : IHeaderDictionary
{
    private readonly HashSet<string> _read = new(StringComparer.OrdinalIgnoreCase);
    private readonly IHttpRequestFeature _request;
    private readonly IHeaderDictionary _headers;

    public WatchedHeaders(HttpContext context)
    {
        _request = context.Features.GetRequiredFeature<IHttpRequestFeature>();
        (_headers, _request.Headers) = (_request.Headers, this);
    }

    public long? ContentLength { get => _headers.ContentLength; set => _headers.ContentLength = value; }

    public ICollection<string> Keys => _headers.Keys;

    public ICollection<StringValues> Values => _headers.Values;

    public int Count => _headers.Count;

    public bool IsReadOnly => _headers.IsReadOnly;

    public StringValues this[string key] { get => _headers[Noted(key)]; set => _headers[key] = value; }

    /// <summary>Puts the request's own headers back, and returns the names that were read.</summary>
    public string[] End()
    {
        _request.Headers = _headers;
        lock (_read)
            return [.. _read];
    }

    public bool TryGetValue(string key, out StringValues value) => _headers.TryGetValue(Noted(key), out value);

    public bool ContainsKey(string key) => _headers.ContainsKey(Noted(key));

    public bool Contains(KeyValuePair<string, StringValues> item) => ContainsKey(item.Key) && _headers.Contains(item);

    public void Add(string key, StringValues value) => Add(new(key, value));

    public void Add(KeyValuePair<string, StringValues> item) => _headers.Add(item);

    public bool Remove(string key) => _headers.Remove(key);

    public bool Remove(KeyValuePair<string, StringValues> item) => _headers.Remove(item);

    public void Clear() => _headers.Clear();

    public void CopyTo(KeyValuePair<string, StringValues>[] array, int arrayIndex) => _headers.CopyTo(array, arrayIndex);

    public IEnumerator<KeyValuePair<string, StringValues>> GetEnumerator() => _headers.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private string Noted(string key)
    {
        lock (_read)
            _read.Add(key);
        return key;
    }
}
