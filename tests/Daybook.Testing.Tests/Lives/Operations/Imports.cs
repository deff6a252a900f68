using System.Globalization;
using System.Text;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Imports readings as the tool does: into the stopped book, without handlers, and with past and future times.</summary>
internal sealed class Imports(Life life)
{
    /// <summary>The last is later than any life lasts.</summary>
    private static readonly int[] s_days = [-3_000, -30, -1, 30_000];

    private int _count;

    private Deployment Deployment => life.Deployment;

    public async Task RunAsync(Random random)
    {
        var sink = Deployment.Sink;
        await Deployment.RestartAsync(Application.NoRelease, new LossySink());
        for (var left = random.Next(1, 6); left > 0; left--)
        {
            var time = Deployment.Calendar.GetUtcNow().AddDays(s_days[random.Next(s_days.Length)]);
            await AppendAsync(life.Expected.Features.OfType<Sensors>().Single().NextReading(random), time);
        }
        await Deployment.RestartAsync(life.Expected.Release, sink);
    }

    private async Task AppendAsync(Measure reading, DateTimeOffset time)
    {
        var body = Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $$"""{"value":{{reading.Value}}}"""));
        var id = CommandId.From("import", (++_count).ToString(CultureInfo.InvariantCulture));
        Deployment.Calendar.Shown = Deployment.ImportsByClock ? time : null;
        var outcome = await Deployment.Book.Streams.AppendAsync(
            StreamId.For("sensor", reading.Sensor), ExpectedVersion.Any, new[] { new EventData("life.measured", body) }, id,
            new CommandOptions { OriginalTime = Deployment.ImportsByClock ? null : time });
        Deployment.Calendar.Shown = null;
        await Deployment.Scheduler.YieldAsync();
        life.Log.Note($"  imported {reading} of {time:O}: {Clients.Describe(outcome)}");
    }
}
