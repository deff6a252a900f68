using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Checks that a paused consumer gets nothing, is reported and holds back retention, and that a rewind repeats its events and no
/// earlier ones.</summary>
internal sealed class PauseAudit(Life life)
{
    public const string Delivery = "delivery", Repetition = "repetition", Retention = "retention";

    private readonly List<string> _duringPause = [];
    private readonly List<string> _beforeRewind = [];

    private ExpectedBook Expected => life.Expected;

    /// <summary>Notes that a consumer is called.</summary>
    /// <param name="consumer">Its name.</param>
    /// <param name="recorded">The event of a reaction; null for a batch of another consumer.</param>
    public void Note(string consumer, RecordedEvent? recorded)
    {
        if (Expected.Paused.Contains(consumer))
            _duringPause.Add(consumer);
        if (recorded is null || life.Deployment.Outside.DeliversAllMail) // a dead letter is replayed
            return;
        var call = ReactionCall.Of(consumer, recorded);
        Expected.ToRepeat = Expected.ToRepeat.Remove(call);
        if (Expected.NotToRepeat.Contains(call))
            _beforeRewind.Add($"{call}");
    }

    public async Task CompareAsync(Inspection inspection)
    {
        inspection.Expect(Delivery, "during a pause", "", string.Join(", ", _duringPause.Distinct()));
        inspection.Expect(Repetition, "of events before a rewind", "", string.Join(", ", _beforeRewind));
        var missing = Expected.ToRepeat.Where(call => !inspection.IsHeldUp(call.Reaction)).Select(call => $"{call}");
        inspection.Expect(Repetition, "is missing", "", string.Join(", ", missing.Order(StringComparer.Ordinal)));
        var findings = ProgressWatch.FindingsOf(inspection.Book).Keys.Where(key => key.StartsWith("consumer ", StringComparison.Ordinal));
        inspection.Expect("pause", "in the health check", string.Join(", ", Expected.Paused.Select(name => $"consumer {name}")),
            string.Join(", ", findings.Order(StringComparer.Ordinal)));
        if (Expected.Paused.IsEmpty)
            return;
        var listed = await inspection.Book.Admin.ListPausedConsumersAsync();
        inspection.Expect("pause", "in the list", string.Join(", ", Expected.Paused), string.Join(", ", listed.Select(each => each.Name)));
    }

    /// <summary>Runs an operation that deletes old events.</summary>
    /// <exception cref="DifferenceException">It has deleted one that a paused consumer has not handled.</exception>
    public async Task<bool> GuardAsync(Func<Task<bool>> operation)
    {
        if (Expected.Paused.IsEmpty)
            return await operation();
        var paused = life.Deployment.Book.Projections.Status.Where(status => Expected.Paused.Contains(status.Projection.Name)).ToList();
        var held = (await KeptAsync()).Where(e => paused.Exists(status => IsAhead(e.Position, status))).ToList();
        var isEffective = await operation();
        var lost = held.Select(Digest.NameOf).Except((await KeptAsync()).Select(Digest.NameOf)).ToList();
        return lost.Count == 0 ? isEffective
            : throw new DifferenceException([new Difference(Retention, "has passed a pause at", "", string.Join(", ", lost))]);

        static bool IsAhead(Position position, ProjectionStatus status) =>
            position.Partition == status.Partition && position.Offset >= status.Checkpoint;

        async Task<IEnumerable<RecordedEvent>> KeptAsync() => History.EventsIn(await new Inspection(life).ReadKeptAsync());
    }
}

/// <summary>A reaction and one of its events, which has the same name in every copy of the book.</summary>
internal readonly record struct ReactionCall(string Reaction, string Event)
{
    /// <summary>A reaction sees a stream without its tenant.</summary>
    public static ReactionCall Of(string reaction, RecordedEvent recorded) =>
        new(reaction, $"{Follower.PlaceOf(recorded.Stream, recorded.Version)} in {new Scope(recorded.Metadata.Tenant)}");

    public override string ToString() => $"{Event} for {Reaction}";
}
