using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Redacts the dead letters and parked events of a partition: their copies of events, and their errors. The error of any event
/// may quote an old value, since a consumer can read other aggregates.</summary>
internal sealed class LetterRedaction(RedactionScope scope)
{
    private readonly LetterStore _store = new(scope.Context.Host.Storage.Value!.Coordinator);
    private readonly CommandRedaction _timers = new(scope);

    private RedactionPlan Plan => scope.Plan;

    private RemovalHost Host => scope.Context.Host;

    /// <summary>The notes of subscriptions come first, because they turn into letters. A dry run writes nothing.</summary>
    public async ValueTask RunAsync(CancellationToken cancellationToken)
    {
        await Host.Services.Features.Get<RunningRegistry>().ChangeSubscriptionsAsync(Redact, cancellationToken).ConfigureAwait(false);
        var entries = await _store.ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var entry in entries.Where(entry => entry.Key.PartitionIn(Host.Partitions.Map) == scope.Context.Partition))
        {
            if (await _store.ReadAsync(entry.Key, cancellationToken).ConfigureAwait(false) is not { } letter)
                await DeleteIfStrayAsync(entry, cancellationToken).ConfigureAwait(false);
            else if (IsOwn(letter.Stream) || (Plan.Old.AreIn(letter.Error) && scope.Covers(letter.ToStreamId())))
                await RedactAsync(entry, letter, cancellationToken).ConfigureAwait(false);
        }
    }

    private bool IsOwn(string stream) => Plan.Streams.Contains(stream) || EngineEvents.IsPartitionStream(new StreamId(stream));

    /// <summary>Nothing acts on an error, so it is not compared with the values of other events.</summary>
    private string Mask(string error, string stream, long version)
    {
        var check = new CopyCheck(Plan.CertainOnly, IsOwn(stream) ? CopyPlace.Message : CopyPlace.Unrelated, []);
        var masked = Plan.Old.Mask(error, IsOwn(stream) ? Reach.Long : Reach.Distinctive, check);
        if (check.HasDoubts)
            scope.Findings?.Doubts(Place.Letter, stream, version);
        return masked;
    }

    private SubscriptionState? Redact(SubscriptionState? state)
    {
        var notes = state?.Parked.Select(Redact).ToList();
        return scope.Findings is not null || notes is null || notes.SequenceEqual(state!.Parked) ? state : state with { Parked = notes };
    }

    private ParkedRecord Redact(ParkedRecord note)
    {
        if (note.Partition != scope.Context.Partition.Value || !scope.Covers(new StreamId(note.Stream)))
            return note;
        var reason = Mask(note.Reason, note.Stream, note.Version);
        Note(note.Stream, note.Version, reason != note.Reason, reason);
        return note with { Reason = reason };
    }

    /// <summary>A crash can leave parts without their letter.</summary>
    private ValueTask DeleteIfStrayAsync(LetterEntry entry, CancellationToken cancellationToken) => scope.Findings is null
        && Plan.Events.Any(
            patch => LetterKey.Of(entry.Key.Reaction, new(patch.Stream), new(patch.Version), Host.Partitions.Map) == entry.Key)
        ? _store.DeleteAsync(entry, cancellationToken)
        : default;

    private async ValueTask RedactAsync(LetterEntry entry, LetterRecord letter, CancellationToken cancellationToken)
    {
        if (letter.Stream.StartsWith(LetterRecord.OutboxPrefix, StringComparison.Ordinal))
            return; // the outbox reports and edits it, and a second writer could bring its old body back
        // The records of a large letter are replaced one by one. The journal has the whole event after a crash in between.
        var recorded = letter.Parts > 1 ? await FindAsync(letter, cancellationToken).ConfigureAwait(false) : null;
        recorded ??= await _store.ReadEventAsync(entry.Key, letter, cancellationToken).ConfigureAwait(false);
        if (!scope.Covers(recorded.Stream, recorded.Metadata))
            return;
        var body = await scope.LoadedAsync(() => Redact(recorded), cancellationToken).ConfigureAwait(false);
        var error = Mask(letter.Error, letter.Stream, letter.Version);
        Note(letter.Stream, letter.Version, body is not null || error != letter.Error, error);
        if (scope.Findings is not null)
            return;
        var parts = LetterContent.Split(body is null ? recorded : recorded with { Data = body });
        await _store.ReplaceAsync(entry, parts, stored => Mask(stored, letter.Stream, letter.Version), cancellationToken)
            .ConfigureAwait(false);
    }

    private void Note(string stream, long version, bool isChanged, string error)
    {
        if (isChanged)
            scope.Findings?.Changes(Place.Letter);
        if (Plan.Old.AreIn(error))
            scope.Findings?.Remains(Place.Letter, stream, version);
    }

    /// <summary>A letter outlives its event's copy in its own stream, while the plan has only the copies that are still stored.</summary>
    private byte[]? Redact(RecordedEvent e)
    {
        if (EngineEvents.OfTimers.Contains(e.Type))
            return _timers.RedactEvent(e.Stream, e.Version.Value, e.Metadata.CommandId, e.Type, e.Data.Span);
        var patches = Plan.Events.Where(patch => patch.Command == e.Metadata.CommandId.Value && patch.Type == e.Type).ToList();
        return patches.Count > 0 && IsOwn(e.Stream.Value) && !patches.Exists(patch => patch.Stream == e.Stream.Value)
            ? JsonValues.Replace(e.Data.Span, token => patches.Exists(patch => patch.Fields.ContainsKey(token.Pointer))
                ? Plan.Old.ReplacementOf(token, Reach.All, CopyCheck.None)
                : null)
            : Plan.Redact(e.Stream.Value, e.Version.Value, e.Metadata.CommandId, e.Type, e.Data.Span);
    }

    private async ValueTask<RecordedEvent?> FindAsync(LetterRecord letter, CancellationToken cancellationToken)
    {
        try
        {
            var found = await Host.Partitions.EventAtAsync(letter.ToStreamId(), letter.Version, cancellationToken).ConfigureAwait(false);
            return found?.Metadata.Time == letter.Time && found.Type == letter.Type ? found : null;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
    }
}
