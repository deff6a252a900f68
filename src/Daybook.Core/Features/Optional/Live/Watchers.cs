using System.Runtime.CompilerServices;
using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>The watchers of a book's read models in one process. Thread-safe.</summary>
internal sealed class Watchers(ReadModels models)
{
    private static readonly ConditionalWeakTable<ReadModels, Watchers> s_ofBooks = [];

    private readonly Lock _lock = new();
    private readonly Dictionary<Type, WatchedModel> _watched = [];
    private int _count;

    public static Watchers Of(ReadModels models) => s_ofBooks.GetValue(models, static models => new(models));

    /// <param name="document">The type of the watched documents.</param>
    /// <param name="topics">What wakes it.</param>
    /// <param name="reader">The watcher to wake in its place, whose query also reads this read model; null if it reads itself.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>: there are too many.</exception>
    public Watcher Add(Type document, Topic[] topics, Watcher? reader = null)
    {
        lock (_lock)
        {
            if (_count >= models.Plan.Options.MaxWatchers)
                throw new DaybookException(ErrorCode.Overloaded,
                    $"This process already has {_count} watchers of live results. Retry later, add a process, or raise the option " +
                    $"{nameof(ProjectionOptions)}.{nameof(ProjectionOptions.MaxWatchers)}.");
            var watched = _watched.GetValueOrDefault(document) ?? (_watched[document] = new WatchedModel(models, document));
            var watcher = new Watcher(models, watched.Reading, topics, leaving => Remove(document, leaving)) { Reader = reader };
            _count++;
            watched.Add(watcher);
            return watcher;
        }
    }

    private void Remove(Type document, Watcher watcher)
    {
        lock (_lock)
        {
            _count--;
            if (_watched[document].Remove(watcher))
                _watched.Remove(document);
        }
    }
}

/// <summary>One watch. It holds no results, only whether its read is due. Dispose it once.</summary>
internal sealed class Watcher(ReadModels models, AsyncLock reading, Topic[] topics, Action<Watcher> leave) : IDisposable
{
    private readonly Signal _woken = new(models.Plan.Scheduler);
    private readonly List<Watcher> _followers = [];
    private volatile bool _isDue;

    public Topic[] Topics => topics;

    /// <summary>The watcher that it wakes; null if it reads itself.</summary>
    public Watcher? Reader { get; init; }

    public void Wake()
    {
        Reader?.Wake();
        _isDue = true;
        _woken.Raise();
    }

    /// <summary>Is also woken by any change of another source, and once as soon as that is followed.</summary>
    public void Follow(ReadSource source) =>
        _followers.Add(Watchers.Of(source.Models).Add(source.Document, Topic.OfWatch(source.Scope, key: null), reader: this));

    /// <summary>Waits until it is woken, and reads.</summary>
    public async ValueTask<TResult> NextAsync<TResult>(
        Func<CancellationToken, ValueTask<TResult>> read, CancellationToken cancellationToken)
    {
        await models.Closing.EndsAsync(token => _woken.WaitForAsync(() => _isDue, token), cancellationToken).ConfigureAwait(false);
        using var turn = await reading.EnterAsync(cancellationToken).ConfigureAwait(false);
        _isDue = false;
        return await read(cancellationToken).ConfigureAwait(false);
    }

    public void Dispose()
    {
        _followers.ForEach(follower => follower.Dispose());
        leave(this);
    }
}
