using System.Runtime.CompilerServices;
using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>
/// A closed ledger beside the chain with the events that set pending timers. Each event is a record of kind
/// <see cref="RecordKind.Events"/> with its original command header, stream and version. In place of the version that is reported to the
/// client, the record has the offset at which the journal stored the event.
/// </summary>
internal static class TimerLedger
{
    /// <summary>The name of the timers' read model, which the ids of their commands are derived from.</summary>
    public const string Table = "daybook_timers";

    private const int EntryBytes = 64 * 1024;
    private const int EntriesInFlight = 16;

    /// <summary>Writes a ledger, which counts once the manifest names it.</summary>
    /// <param name="journal">The owner's journal.</param>
    /// <param name="summary">Describes the events.</param>
    /// <param name="events">The events, those of one stream in the order of their versions.</param>
    /// <param name="transform">Recognizes encrypted commands.</param>
    /// <param name="cancellationToken">Stops it; the ledger is deleted.</param>
    public static ValueTask<LedgerId> WriteAsync(Journal journal, TimerLedgerSummary summary,
        IAsyncEnumerable<RecordedEvent> events, IValueTransform transform, CancellationToken cancellationToken) =>
        journal.Side.WriteAsync(
            journal.Side.Origin(LedgerPurpose.Timers) with { Timers = summary },
            writer => FillAsync(writer, EncodeAsync(writer.Id, journal.Epoch, events, transform, cancellationToken), cancellationToken),
            cancellationToken);

    /// <summary>The entries of the ledger that a manifest names; none if it names no ledger.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchLedger"/>: a later truncation has replaced it.</exception>
    public static async IAsyncEnumerable<JournalEntry> ReadAsync(
        JournalReader journal, JournalManifest manifest, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (manifest.Timers?.Ledger is not { } ledger)
            yield break;
        var reader = await journal.OpenAsync(ledger, cancellationToken).ConfigureAwait(false);
        await foreach (var entry in reader.ReadAsync(new EntryId(0), reader.LastAddConfirmed, cancellationToken).ConfigureAwait(false))
            yield return JournalReader.Verified(ledger, entry);
    }

    /// <summary>Whether a record of the ledger stands for an event that is gone. The journal may still have the others.</summary>
    public static bool Counts(in JournalRecord record, JournalManifest manifest) => record.ResultVersion < manifest.Start.Value;

    /// <summary>Puts events into sealed entries.</summary>
    public static async IAsyncEnumerable<byte[]> EncodeAsync(LedgerId ledger, Epoch epoch, IAsyncEnumerable<RecordedEvent> events,
        IValueTransform transform, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var entry = new EntryBuilder(ledger, 0, default, new RecordEncoder(EntryBytes));
        await foreach (var recorded in events.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            if (entry.Encoder.Length > EntryBytes)
                yield return Seal(entry, epoch);
            if (transform.IsSealed(recorded.Data.Span, orInside: true))
                entry.Encoder.Require(EntryFeatures.SealedValues);
            Add(entry, recorded);
        }
        if (entry.Count > 0)
            yield return Seal(entry, epoch);
    }

    private static async ValueTask FillAsync(ILedgerWriter writer, IAsyncEnumerable<byte[]> entries, CancellationToken cancellationToken)
    {
        var appending = new Queue<Task>();
        try
        {
            await foreach (var entry in entries.WithCancellation(cancellationToken).ConfigureAwait(false))
            {
                appending.Enqueue(writer.AppendAsync(entry));
                if (appending.Count > EntriesInFlight)
                    await appending.Dequeue().ConfigureAwait(false);
            }
        }
        catch
        {
            await Task.WhenAll(appending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        await Task.WhenAll(appending).ConfigureAwait(false);
        await writer.CloseAsync(cancellationToken).ConfigureAwait(false);
    }

    private static void Add(EntryBuilder entry, RecordedEvent recorded)
    {
        var encoder = entry.Encoder;
        entry.Begin(RecordKind.Events);
        EventsRecord.Write(encoder, CommandHeader.Of(recorded.Metadata, fingerprint: 0), recorded.Position.Offset.Value, groups: 1);
        var group = EventGroup.Begin(encoder, recorded.Stream.Value, recorded.Version.Value, count: 1, Location.None);
        var body = StoredEvent.Begin(encoder, recorded.Type);
        encoder.WriteRaw(recorded.Data.Span);
        StoredEvent.End(encoder, body);
        EventGroup.End(encoder, group);
        entry.Complete();
    }

    private static byte[] Seal(EntryBuilder entry, Epoch epoch)
    {
        entry.Seal(epoch);
        var bytes = entry.Bytes.ToArray();
        entry.Begin(entry.Ledger, entry.Entry + 1, entry.Next);
        return bytes;
    }
}
