using Daybook.Core.Log;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Rewinds a reaction to a time or a position, and compares the preview with the journals. The reaction usually stays paused, so
/// that the rewind has to last through the steps that follow.</summary>
internal sealed class Rewinds(Life life)
{
    private readonly Pauses _pauses = new(life);

    private Deployment Deployment => life.Deployment;

    private ExpectedBook Expected => life.Expected;

    public async Task<bool> RunAsync(Random random)
    {
        var name = Expected.Release > 1 && random.Next(3) == 0 ? Receipts.Name : Billing.Name;
        if (!await _pauses.PauseAsync(name, random))
            return false;
        var kept = (await new Inspection(life).ReadKeptAsync()).SelectMany(batch => batch.Events).ToList();
        var readable = kept.FindAll(IsReadable);
        if (readable.Count == 0)
            return false;
        var places = name == Billing.Name && Deployment.Outside.BillsInOrder ? await CommandPlaces.ReadAsync(Deployment.Book) : null;
        if (places is not null && readable.Exists(IsOfParticipant)) // only there does a cut by record differ for certain
            readable = readable.FindAll(IsOfParticipant);
        var start = readable[random.Next(readable.Count)];
        var (preview, least, most) = random.Next(2) == 0
            ? await PreviewAsync(name, start.Metadata.Time.AddTicks(random.Next(-1, 2)), kept, places)
            : await PreviewAsync(name, start, places);
        await Deployment.Scheduler.YieldAsync();

        var passed = await PassedAsync(name, kept);
        var handled = passed.FindAll(e => Concerns(name, e));
        var repeated = handled.FindAll(IsRepeated);
        life.Log.Note($"  rewinds {name} by {preview.Events} events: {string.Join(", ", preview.Shares)}");
        Expect("counts", repeated.Count, preview.Events);
        Expect("lacks", "", NamesOf(handled.Except(repeated).Where(IsReadable).Where(least)));
        Expect("also has", "", NamesOf(repeated.Where(e => !most(e))));
        var first = passed.Where(IsRepeated).Min(e => places?.Of(e)); // other events count too, because few of its own are in transactions
        Expect("leaves out of its commands", "", NamesOf(passed.Where(e => places?.Of(e) >= first && IsReadable(e) && !IsRepeated(e))));

        await _pauses.CallAsync(random, admin => admin.RewindReactionAsync(preview));
        Note(name, repeated, handled.Except(repeated).Where(e => ShareOf(e).Target < ShareOf(e).Handled));
        if (random.Next(3) == 0)
            await _pauses.ResumeAsync(name, random);
        return repeated.Count > 0;

        RewindShare ShareOf(RecordedEvent e) => preview.Shares[e.Position.Partition.Value];

        bool IsRepeated(RecordedEvent e) => e.Position.Offset >= ShareOf(e).Target && !ShareOf(e).Ahead.Contains(RecordOf(e));
    }

    private static bool IsOfParticipant(RecordedEvent e) =>
        e.Metadata.Size.IsBranch && e.Metadata.Origin.Transaction.Coordinator != e.Position.Partition;

    private static HandledRecord RecordOf(RecordedEvent e) => new(e.Position.Offset.Value, e.Metadata.CommandId.Value);

    private static string NamesOf(IEnumerable<RecordedEvent> events) => string.Join(", ", events.Select(Digest.NameOf));

    private static void Expect<T>(string name, T expected, T found)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, found))
            throw new DifferenceException([new Difference("preview", name, expected, found)]);
    }

    /// <summary>An imported event from the future may or may not start the rewind of its partition.</summary>
    private async Task<Previewed> PreviewAsync(string name, DateTimeOffset time, List<RecordedEvent> kept, CommandPlaces? places)
    {
        life.Log.Note($"  previews from {time:O}");
        var later = kept.FindAll(e => e.Metadata.Time >= time);
        var happened = later.FindAll(e => e.Metadata.Time <= Deployment.Calendar.GetUtcNow() && IsReadable(e));
        var preview = await Deployment.Book.Admin.PreviewRewindAsync(name, time, includeUnhandled: true);
        return places is null ? new(preview, From(happened), From(later)) : new(preview, happened.Contains, _ => true);

        static Func<RecordedEvent, bool> From(List<RecordedEvent> events) =>
            e => events.Exists(first => first.Position.Partition == e.Position.Partition && first.Position.Offset <= e.Position.Offset);
    }

    /// <summary>Records from below level 0.5.0 have no fixed place among those of other partitions.</summary>
    private async Task<Previewed> PreviewAsync(string name, RecordedEvent start, CommandPlaces? places)
    {
        life.Log.Note($"  previews from {start.Position}");
        var preview = await Deployment.Book.Admin.PreviewRewindAsync(name, start.Position, includeUnhandled: true);
        return new(preview, e => Follows(e) == true, e => Follows(e) != false);

        bool? Follows(RecordedEvent e) => places is null || !start.Sequence.IsStored ? FollowsByRecord(e)
            : places.Of(e) - places.Of(start) is { } distance ? distance >= 0
            : null;

        bool? FollowsByRecord(RecordedEvent e) =>
            e.Position.Partition == start.Position.Partition ? e.Position.Offset >= start.Position.Offset
            : !e.Sequence.IsStored && !start.Sequence.IsStored ? null
            : e.Sequence == start.Sequence ? e.Position.Partition.Value > start.Position.Partition.Value
            : e.Sequence > start.Sequence;
    }

    /// <summary>The events of guests may be repeated but need not be, because they are deleted.</summary>
    private void Note(string name, List<RecordedEvent> repeated, IEnumerable<RecordedEvent> earlier)
    {
        var calls = repeated.Where(e => History.IsFollowed(e.Stream)).Select(e => ReactionCall.Of(name, e)).ToList();
        Expected.ToRepeat = Expected.ToRepeat.Union(calls);
        Expected.NotToRepeat = Expected.NotToRepeat.Except(repeated.Select(e => ReactionCall.Of(name, e)))
            .Union(earlier.Select(e => ReactionCall.Of(name, e)));
        if (name != Receipts.Name)
            return;
        var features = Expected.Moments.SelectMany(moment => moment.Features).Concat(Expected.Features); // a restore unsends no mail
        foreach (var orders in features.OfType<Tenants>().SelectMany(tenants => tenants.Models).OfType<Orders>())
            orders.Rewound();
    }

    /// <summary>The events before a reaction's checkpoints, and those that it has handled ahead of them.</summary>
    private async Task<List<RecordedEvent>> PassedAsync(string name, List<RecordedEvent> kept)
    {
        var passed = new List<RecordedEvent>();
        foreach (var events in kept.GroupBy(e => e.Position.Partition))
        {
            var ahead = (await Deployment.Book.Storage.Value!.Progress.ReadAsync(name, events.Key, default))?.Ahead ?? [];
            var checkpoint = HandledBy(name, events.Key);
            passed.AddRange(events.Where(e => e.Position.Offset < checkpoint || ahead.Contains(RecordOf(e))));
        }
        return passed;
    }

    private JournalOffset HandledBy(string name, PartitionId partition) => Deployment.Book.Projections.Status
        .Single(status => status.Projection.Name == name && status.Partition == partition).Checkpoint;

    private bool IsReadable(RecordedEvent e) => e.Position.Offset >= Deployment.Book.OwnerOf(e.Position.Partition).Feed.FirstReadable;

    private bool Concerns(string name, RecordedEvent e)
    {
        var body = e.Type is "life.placed" or "life.advanced" ? Deployment.Book.Client.Models.Now.Codec.Read(e) : null;
        return body is Placed || (name == Billing.Name && body is Advanced { Step: "cancelled" });
    }

    /// <summary>A preview, with the events that it must include and those that it may.</summary>
    private sealed record Previewed(RewindPreview Preview, Func<RecordedEvent, bool> Least, Func<RecordedEvent, bool> Most);
}
