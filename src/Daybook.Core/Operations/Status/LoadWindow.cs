using Daybook.Core.Partition;

namespace Daybook.Core.Operations;

/// <summary>The recent commands of a partition, or of the whole book.</summary>
/// <param name="Commands">How many there are in a second.</param>
/// <param name="Crossing">The share that crossed partitions, from 0 to 1; null if there were none.</param>
/// <param name="Skew">The rate of the partition, or of the book's busiest one, divided by the mean of all; null in an idle book.</param>
internal sealed record RecentLoad(double Commands, double? Crossing, double? Skew);

/// <summary>How the recent commands are distributed over the partitions.</summary>
/// <param name="Partitions">The load of each; null until its owner has reported counts twice.</param>
/// <param name="Total">The load of those that are known; null if none is.</param>
/// <param name="Busiest">The partition with the most commands; null in an idle book.</param>
/// <param name="Length">How far back the figures go.</param>
internal sealed record BookLoad(IReadOnlyList<RecentLoad?> Partitions, RecentLoad? Total, int? Busiest, TimeSpan Length);

/// <summary>Turns the owners' counts into rates over the last minute, or since the first look in it. Not thread-safe.</summary>
internal sealed class LoadWindow
{
    private static readonly TimeSpan s_length = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_betweenSamples = TimeSpan.FromSeconds(5);

    private readonly List<(DateTimeOffset At, OwnerCounts?[] Counts)> _samples = [];

    /// <param name="now">The time of the look.</param>
    /// <param name="partitions">Every partition, in order.</param>
    public BookLoad Look(DateTimeOffset now, IReadOnlyList<PartitionStatus> partitions)
    {
        _samples.RemoveAll(sample => sample.At > now || now - sample.At > s_length);
        var counts = partitions.Select(status => status.Commands).ToArray();
        var rates = counts.Select((each, partition) => RateOf(partition, each, now)).ToArray();
        if (_samples is [] || now - _samples[^1].At >= s_betweenSamples)
            _samples.Add((now, counts));
        return LoadOf(rates, now - _samples[0].At);
    }

    private static BookLoad LoadOf(Rate?[] rates, TimeSpan length)
    {
        var known = rates.OfType<Rate>().ToArray();
        if (known is [])
            return new BookLoad(new RecentLoad?[rates.Length], null, null, length);
        var (all, busiest) = (known.Sum(rate => rate.All), known.MaxBy(rate => rate.All));
        return new BookLoad(
            Array.ConvertAll(rates, rate => rate is { } each ? Of(each.All, each.Crossing, each.All) : null),
            Of(all, known.Sum(rate => rate.Crossing), busiest.All), all > 0 ? busiest.Partition : null, length);

        // An owner's two counts are not read at the same instant, so the share needs a limit.
        RecentLoad Of(double commands, double crossing, double peak) =>
            new(commands, commands > 0 ? Math.Min(1, crossing / commands) : null, all > 0 ? peak * known.Length / all : null);
    }

    /// <summary>Measures from the oldest sample of the same owner.</summary>
    private Rate? RateOf(int partition, OwnerCounts? counts, DateTimeOffset now)
    {
        foreach (var (at, earlier) in _samples)
        {
            if (counts?.Since(earlier[partition]) is { } added && (now - at).TotalSeconds is > 0 and var seconds)
                return new Rate(partition, added.All / seconds, added.Crossing / seconds);
        }
        return null;
    }

    private readonly record struct Rate(int Partition, double All, double Crossing);
}
