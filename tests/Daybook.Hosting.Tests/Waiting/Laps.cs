using Daybook.Core.Log;
using Daybook.Hosting.Tests.Settling;
using Daybook.Projections;

namespace Daybook.Hosting.Tests.Waiting;

public sealed record Lap(int Count);

/// <summary>Counts the events of each runner. It fails only on the receiving side of a pass, which the command's position does not cover.
/// </summary>
[Projection("laps", RepliesWait = true)]
public class Laps : IDocumentProjection<Lap>
{
    /// <summary>Values of <see cref="Pass.Left"/>: the projection parks, or retries for ever.</summary>
    public const int Parks = -2, Stalls = -3;

    /// <summary>Between two of eight partitions.</summary>
    public static Pass Across { get; } = new(0, Enumerable.Range(1, 99).First(to => PartitionOf(to) != PartitionOf(0)), 0);

    public static CommandId NewId() => new(Guid.NewGuid());

    public static DaybookBuilder AddTo(DaybookBuilder book) => book.AddHandlers(typeof(RelayHandlers)).AddProjection<Laps, Lap>()
        .Configure(options => options.Partitions = 8).Configure(options => options.RequestTimeout = options.HandlerTimeout = Wait.Limit)
        .ConfigureProjections(options => options with { ReplyTimeout = Wait.Limit, ReadModelWait = Wait.Limit });

    /// <summary>Retries as a client would, because a call between silos can time out on a slow machine.</summary>
    public static async Task<IReadOnlyList<string>?> BehindAsync(IDaybook book, int left, CommandOptions? options = null)
    {
        var id = NewId();
        Outcome? outcome = null;
        await Wait.UntilAsync(async () =>
        {
            try
            {
                outcome = await book.SendAsync(Across with { Left = left }, id, options);
                return outcome is not Outcome.InDoubt;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                return false;
            }
        }, "the pass has an outcome");
        return Assert.IsType<Outcome.Accepted>(outcome).Behind;
    }

    public static async Task<(int?, int?)> CountsAsync(IReadModel<Lap> laps) =>
        ((await laps.GetAsync($"{Across.From}"))?.Count, (await laps.GetAsync($"{Across.To}"))?.Count);

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Key];

    public Lap Apply(string key, Lap? document, ProjectedEvent projected) => projected.Body switch
    {
        Took { Left: Parks } => throw new InvalidOperationException("dropped"),
        Took { Left: Stalls } => throw new DaybookException(ErrorCode.Unavailable, "out of breath"),
        _ => new((document?.Count ?? 0) + 1),
    };

    private static PartitionId PartitionOf(int runner) => new PartitionMap(8).Of(StreamId.For("runner", $"{runner}"));
}

[Projection("laps", Order = ProjectionOrder.ByPartition)]
public sealed class LapsByPartition : Laps;
