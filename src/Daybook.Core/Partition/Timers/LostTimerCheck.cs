using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Fails a command that would leave a <see cref="LostTimer"/> pending, to fire although it should have ended.</summary>
internal static class LostTimerCheck
{
    /// <param name="pending">Reads the timers.</param>
    /// <param name="request">The command.</param>
    /// <param name="named">The aggregates that it names.</param>
    /// <param name="states">Their states.</param>
    /// <exception cref="LoadNeededException">Timers must be read first.</exception>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: one of the aggregates has such a timer.</exception>
    public static void Run(IPendingTimers pending, WriteRequest request, ReadOnlySpan<Target> named, ReadOnlySpan<StreamState> states)
    {
        List<(Target Aggregate, LostTimer Timer, long Version)> wanted = [];
        for (var i = 0; i < named.Length; i++)
        {
            foreach (var timer in request.Binding!.LostTimers)
            {
                if (timer.Category == named[i].Model.Category && states[i].Version > 0)
                    wanted.Add((named[i], timer, states[i].Version));
            }
        }
        var loaded = request.LoadedTimers ??= new(pending);
        loaded.Require(wanted.ConvertAll(each => (each.Aggregate, each.Timer.Name, each.Version)));
        foreach (var (aggregate, timer, _) in wanted)
        {
            if (loaded.Of(aggregate.Stream, timer.Name).Command is not null)
                throw new DaybookException(ErrorCode.Unavailable, $"'{aggregate.Stream}' has the timer '{timer.Name}'. {timer.Error}");
        }
    }
}
