namespace Daybook;

/// <summary>Objects that features add, and that are found by their type. It is filled before the book starts, and only read afterwards.
/// </summary>
internal sealed class FeatureServices
{
    private readonly Dictionary<Type, object> _all = [];

    /// <exception cref="ArgumentException">Another feature has added one of this type.</exception>
    public T Add<T>(T service)
        where T : class
    {
        _all.Add(typeof(T), service);
        return service;
    }

    public T? Find<T>()
        where T : class => (T?)_all.GetValueOrDefault(typeof(T));

    public T Get<T>()
        where T : class => Find<T>() ?? throw new InvalidOperationException($"No feature has added a {typeof(T).Name}.");

    public IEnumerable<T> OfType<T>() => _all.Values.OfType<T>();
}
