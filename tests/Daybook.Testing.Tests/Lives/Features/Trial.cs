using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <param name="Total">The sum of all movements but deposits.</param>
/// <param name="Movements">How many there were, with deposits.</param>
public sealed record TrialBalance(int Total, int Movements);

/// <summary>An atomic projection whose total must be zero in every commit.</summary>
[Projection(Name, Order = ProjectionOrder.ByCommand, Types = ["life.moved"])]
public class Trial : IDocumentProjection<TrialBalance>
{
    public const string Name = "trial", Key = "all";

    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Moved ? [Key] : [];

    public TrialBalance? Apply(string key, TrialBalance? document, ProjectedEvent projected) => new(
        (document?.Total ?? 0) + (projected.Body is Moved { IsDeposit: false } moved ? moved.Amount : 0), (document?.Movements ?? 0) + 1);

    internal static bool IsOff(LossySink.Contents commit) =>
        commit.Documents.GetValueOrDefault(new ProjectionId(Name, 1))?.GetValueOrDefault(Key) is TrialBalance { Total: not 0 };

    internal static void Compare(Inspection inspection, int movements) => inspection.ExpectDocument<TrialBalance>(
        Name, Key, $"{movements} movements, 0 commits with part of a transaction",
        document => $"{document?.Movements ?? 0} movements, {inspection.Sink.Unbalanced} commits with part of a transaction");
}
