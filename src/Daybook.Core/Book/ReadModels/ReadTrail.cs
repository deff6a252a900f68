using Daybook.Core.Model;

namespace Daybook;

/// <summary>The documents of one type that a call can see.</summary>
internal readonly record struct ReadSource(ReadModels Models, Type Document, TenantScope Scope);

/// <summary>Records which read models a function reads, so that a watch can follow all of them. Thread-safe.</summary>
/// <param name="watched">The source that the watch follows from its start.</param>
internal sealed class ReadTrail(ReadSource watched)
{
    private static readonly AsyncLocal<ReadTrail?> s_current = new();

    private readonly Lock _lock = new();
    private readonly HashSet<ReadSource> _known = [watched];
    private readonly List<ReadSource> _new = [];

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
            if (_known.Add(source))
                _new.Add(source);
        }
    }

    /// <summary>The sources that were first read since the last call.</summary>
    public ReadSource[] TakeNew()
    {
        lock (_lock)
        {
            ReadSource[] taken = [.. _new];
            _new.Clear();
            return taken;
        }
    }
}
