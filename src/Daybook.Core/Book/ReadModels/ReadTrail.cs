using Daybook.Core.Model;

namespace Daybook;

/// <summary>The documents of one type that a call can see.</summary>
internal readonly record struct ReadSource(ReadModels Models, Type Document, TenantScope Scope);

/// <summary>Records which read models a function reads, so that a watch can follow all of them. Thread-safe.</summary>
internal sealed class ReadTrail
{
    private static readonly AsyncLocal<ReadTrail?> s_current = new();

    private readonly Lock _lock = new();
    private readonly List<ReadSource> _sources = [];

    /// <summary>The trail of the calling code; null outside of <see cref="RunAsync"/>.</summary>
    public static ReadTrail? Current => s_current.Value;

    public async ValueTask<TResult> RunAsync<TResult>(Func<ValueTask<TResult>> read)
    {
        s_current.Value = this;
        return await read().ConfigureAwait(false);
    }

    public void Add(ReadSource source)
    {
        lock (_lock)
        {
            if (!_sources.Contains(source))
                _sources.Add(source);
        }
    }

    /// <summary>The sources in the order of their first reads, without the first few.</summary>
    public List<ReadSource> After(int known)
    {
        lock (_lock)
            return _sources[known..];
    }
}
