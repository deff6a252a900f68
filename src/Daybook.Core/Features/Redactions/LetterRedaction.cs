using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Redacts the dead letters of a partition: their copies of events, and their errors.</summary>
internal sealed class LetterRedaction(RedactionPlan plan, RemovalContext context)
{
    private readonly LetterStore _store = new(context.Host.Storage.Value!.Coordinator);

    public async ValueTask RunAsync(CancellationToken cancellationToken)
    {
        var entries = await _store.ListAsync(cancellationToken).ConfigureAwait(false);
        foreach (var entry in entries.Where(entry => entry.Key.PartitionIn(context.Host.Partitions.Map) == context.Partition))
        {
            if (await _store.ReadAsync(entry.Key, cancellationToken).ConfigureAwait(false) is not { } letter)
                await DeleteIfStrayAsync(entry, cancellationToken).ConfigureAwait(false);
            else if (plan.Streams.Contains(letter.Stream) || EngineEvents.IsPartitionStream(letter.ToStreamId()))
                await RedactAsync(entry, letter, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>A crash can leave parts without their letter.</summary>
    private ValueTask DeleteIfStrayAsync(LetterEntry entry, CancellationToken cancellationToken) => plan.Events.Any(patch =>
        LetterKey.Of(entry.Key.Reaction, new(patch.Stream), new(patch.Version), context.Host.Partitions.Map) == entry.Key)
        ? _store.DeleteAsync(entry, cancellationToken)
        : default;

    private async ValueTask RedactAsync(LetterEntry entry, LetterRecord letter, CancellationToken cancellationToken)
    {
        // The records of a large letter are replaced one by one. The journal has the whole event after a crash in between.
        var recorded = letter.Parts > 1 ? await FindAsync(letter, cancellationToken).ConfigureAwait(false) : null;
        recorded ??= await _store.ReadEventAsync(entry.Key, letter, cancellationToken).ConfigureAwait(false);
        await _store.ReplaceAsync(entry, LetterContent.Split(Redact(recorded)), plan.Old.Mask, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A letter outlives its event's copy in its own stream, while the plan has only the copies that are still stored.</summary>
    private RecordedEvent Redact(RecordedEvent e)
    {
        var patches = plan.Events.Where(patch => patch.Command == e.Metadata.CommandId.Value && patch.Type == e.Type).ToList();
        if (patches.Count == 0 || patches.Exists(patch => patch.Stream == e.Stream.Value))
            return plan.Redact(e);
        return plan.Old.Mask(e.Data.Span, alsoShort: true) is { } body ? e with { Data = body } : e;
    }

    private async ValueTask<RecordedEvent?> FindAsync(LetterRecord letter, CancellationToken cancellationToken)
    {
        try
        {
            var found = await context.Host.Partitions.EventAtAsync(letter.ToStreamId(), letter.Version, cancellationToken)
                .ConfigureAwait(false);
            return found?.Metadata.Time == letter.Time && found.Type == letter.Type ? found : null;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
    }
}
