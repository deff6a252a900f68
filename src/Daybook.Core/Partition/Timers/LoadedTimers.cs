using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The pending timers that were read for one command. It holds no locks meanwhile, so versions show what is still true.</summary>
/// <param name="source">Reads them.</param>
internal sealed class LoadedTimers(IPendingTimers source)
{
    /// <summary>Then the last answers count, or a command would starve on an aggregate that changes all the time.</summary>
    private const int MaxLoads = 5;

    private readonly Dictionary<(StreamId Stream, string Name), FoundTimer> _found = [];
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
