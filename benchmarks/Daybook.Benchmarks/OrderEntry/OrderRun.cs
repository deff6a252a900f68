using Daybook.Benchmarks.Measuring;

namespace Daybook.Benchmarks.OrderEntry;

/// <summary>The clients of one system, from its loading to its check.</summary>
internal sealed class OrderRun(IOrderSystem system, DataScale scale, int clients)
{
    public Terminal[] Terminals { get; } = [.. Enumerable.Range(0, clients).Select(number => new Terminal(number, scale, system))];

    /// <summary>The process id of the database server, whose processor time is reported; null for none.</summary>
    public int? Server { get; init; }

    private double ServerMicroseconds => Server is { } id ? ProcessMeter.CpuWithChildrenOf(id).TotalMicroseconds : double.NaN;

    public Task LoadAsync() => system.LoadAsync(new Population(scale));

    public async Task<Report> MeasureAsync(Report report, double seconds)
    {
        Array.ForEach(Terminals, terminal => terminal.ResetTimes());
        var before = ServerMicroseconds;
        var load = await ClosedLoop.MeasureAsync(clients, seconds, async client => await Terminals[client].RunAsync());
        report.Add("clients", clients).Add("new_orders_per_s", Terminals.Sum(each => each.Times[0].Count) / load.Seconds).Add(load)
            .Add("server_cpu_us_per_op", (ServerMicroseconds - before) / load.Operations);
        foreach (var (kind, name) in Terminal.Kinds.Index())
        {
            var times = new Latencies();
            Array.ForEach(Terminals, terminal => times.Merge(terminal.Times[kind]));
            report.Add($"{name}_p50_us", times.Percentile(0.5));
        }
        return report;
    }

    /// <exception cref="InvalidOperationException">A consistency condition does not hold.</exception>
    public async Task CheckAsync()
    {
        if ((await system.ReadAllAsync()).Broken(scale, Terminals) is not [] and var broken)
            throw new InvalidOperationException($"These consistency conditions do not hold: {string.Join(", ", broken)}.");
    }
}
