namespace Daybook.Dashboard.History;

/// <summary>Collects the commands of the current second. Not thread-safe.</summary>
internal sealed class SecondTally
{
    private readonly List<double> _milliseconds = [];
    private int _accepted;
    private int _rejected;

    public int Count => _milliseconds.Count;

    public void Add(string outcome, double milliseconds)
    {
        _milliseconds.Add(milliseconds);
        _accepted += outcome == "accepted" ? 1 : 0;
        _rejected += outcome is "rejected" or "conflict" ? 1 : 0;
    }

    /// <summary>Returns an item of <see cref="HistoryReport.Seconds"/>, and starts the next second.</summary>
    public double[] Close()
    {
        _milliseconds.Sort();
        double[] second = [_accepted, _rejected, Count - _accepted - _rejected, Quantile(0.5), Quantile(0.99)];
        _milliseconds.Clear();
        (_accepted, _rejected) = (0, 0);
        return second;
    }

    private double Quantile(double share) => Count == 0 ? 0 : Math.Round(_milliseconds[(int)Math.Ceiling(Count * share) - 1], 3);
}
