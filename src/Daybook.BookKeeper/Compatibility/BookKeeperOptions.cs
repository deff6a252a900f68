using System.ComponentModel;
using Daybook.Scheduling;

namespace Daybook.BookKeeper;

public sealed partial record BookKeeperOptions
{
    private readonly Random? _seeds;

    /// <summary>Seeds the client's random numbers, in place of <see cref="Scheduler"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Random Random { get => _seeds ?? Scheduler.ThreadPool.NewRandom(); init => _seeds = value; }

    internal Random NewRandom() => Scheduler.NewRandom(_seeds);
}
