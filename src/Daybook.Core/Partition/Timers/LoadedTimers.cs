using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The pending timers that were read for one command. It holds no locks meanwhile, so versions show what is still true.</summary>
/// <param name="source">Reads them.</param>
internal sealed class LoadedTimers(IPendingTimers source)
{
    /// <summary>Then the last answers count, or a command would starve on an aggregate that changes all the time.</summary>
    private const int MaxLoads = 5;

    private readonly Dictionary<(StreamId Stream, string Name), FoundTimer> _found = [];
    private readonly Dictionary<StreamId, (TimerNames Found, int Loads)> _names = [];
    private int _loads;

    public FoundTimer Of(StreamId stream, string name) => _found.GetValueOrDefault((stream, name));

    /// <exception cref="LoadNeededException">Some have not been read at these versions.</exception>
    public void Require(List<(Target Aggregate, string Name, long Version)> wanted)
    {
        var stale = wanted.Where(each => Of(each.Aggregate.Stream, each.Name).Version != each.Version)
            .Select(each => (each.Aggregate, each.Name)).Distinct().ToList();
        if (stale.Count > 0 && _loads < MaxLoads)
            throw new TimersNeededException(token => LoadAsync(stale, token));
    }

    /// <summary>The names of all timers that an aggregate may have at a version.</summary>
    /// <exception cref="LoadNeededException">They have not been read at that version.</exception>
    public string[] NamesOf(Target aggregate, long version)
    {
        var (known, loads) = _names.GetValueOrDefault(aggregate.Stream, (TimerNames.None, 0));
        if (known.Version == version)
            return known.Names;
        if (loads == MaxLoads)
            throw new DaybookException(ErrorCode.Overloaded,
                $"'{aggregate.Stream}' changed each time that its timers were read for its deletion. Nothing was written; try again.");
        throw new TimersNeededException(async token =>
        {
            var found = await source.FindNamesAsync(aggregate, known, token).ConfigureAwait(false);
            _names[aggregate.Stream] = (found, loads + 1);
        });
    }

    private async Task LoadAsync(List<(Target Aggregate, string Name)> timers, CancellationToken cancellationToken)
    {
        _loads++;
        foreach (var (aggregate, name) in timers)
            _found[(aggregate.Stream, name)] = await source.FindAsync(aggregate, name, cancellationToken).ConfigureAwait(false);
    }

    private sealed class TimersNeededException(Func<CancellationToken, Task> load)
        : LoadNeededException("The pending timers were not read; try again.")
    {
        private readonly Func<CancellationToken, Task> _load = load;

        protected override object BatchKey => typeof(TimersNeededException);

        public override DaybookException LoadFailed(Exception cause) =>
            new(ErrorCode.Unavailable, $"The pending timers cannot be read: {ExceptionText.Of(cause)}", cause);

        protected override ValueTask LoadBatchAsync(IEnumerable<LoadNeededException> batch, CancellationToken cancellationToken) =>
            new(Task.WhenAll(batch.Cast<TimersNeededException>().Select(each => each._load(cancellationToken))));
    }
}
