using Daybook.Core.Common;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>A place in the chain of a stream's records.</summary>
/// <param name="At">A record.</param>
/// <param name="Version">The version of the stream's last event in it.</param>
internal readonly record struct StreamMark(Location At, long Version);

/// <summary>
/// Finds records far back in a long stream without following its chain. Versions grow along the journal, and every record of the stream
/// names the one before, so a look at a few entries halfway back halves what is left. Nothing is stored for it. Where the stream has too
/// few records for that, its chain is followed.
/// </summary>
internal sealed class StreamSearch(JournalReader journal, string stream)
{
    /// <summary>Up to this distance, following the versions is faster than a search.</summary>
    public const int Near = 256;

    private const int LookEntries = 256;
    private const int LookBytes = 256 * 1024;
    private readonly byte[] _stream = System.Text.Encoding.UTF8.GetBytes(stream);

    /// <summary>A record much further back than a mark, but not before a version.</summary>
    /// <param name="version">The version wanted.</param>
    /// <param name="mark">Where the search begins.</param>
    /// <param name="before">A record that is known to lie before the version; none for the start of the journal.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <returns>Null when the version is near the mark, or no such record was found.</returns>
    public async ValueTask<StreamMark?> FindAsync(long version, StreamMark mark, Location before, CancellationToken cancellationToken)
    {
        for (var low = before; mark.Version - version >= Near
            && await journal.SearchAsync((low, mark.At), BetweenAsync, cancellationToken).ConfigureAwait(false) is { } middle; low = middle)
        {
            if (await LookAsync(middle, mark.At, cancellationToken).ConfigureAwait(false) is { } found && found.Version >= version)
                return mark.Version - found.Version >= Near / 2 ? found : null;
        }
        return null;
    }

    /// <summary>The entry halfway between two places; null when they are close.</summary>
    private static async ValueTask<Location?> BetweenAsync(
        JournalChain chain, (Location Low, Location High) places, CancellationToken cancellationToken)
    {
        var (low, high) = places;
        var first = (await chain.FindAsync(low.Ledger, cancellationToken).ConfigureAwait(false))?.Index ?? 0;
        var last = (await chain.FindAsync(high.Ledger, cancellationToken).ConfigureAwait(false))?.Index ?? -1;
        if (last > first)
            return new Location((await chain.AtAsync((first + last + 1) / 2, cancellationToken).ConfigureAwait(false)).Id, 0, 0);
        var from = low.Ledger == high.Ledger ? low.Entry : 0;
        return last >= 0 && high.Entry > from + 1 ? new Location(high.Ledger, from + ((high.Entry - from) / 2), 0) : null;
    }

    /// <summary>The record before the first one of the stream that stands a little after a place, but before another.</summary>
    private async ValueTask<StreamMark?> LookAsync(Location from, Location end, CancellationToken cancellationToken)
    {
        var ledger = await journal.OpenAsync(from.Ledger, cancellationToken).ConfigureAwait(false);
        try
        {
            return await LookAsync(ledger, from, end, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NoSuchLedger)
        {
            if (!await journal.HasMovedAsync(from.Ledger, ledger.Id, cancellationToken).ConfigureAwait(false))
                throw;
            return await LookAsync(from, end, cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask<StreamMark?> LookAsync(ILedgerReader ledger, Location from, Location end, CancellationToken cancellationToken)
    {
        var last = Math.Min(ledger.LastAddConfirmed.Value, from.Entry + LookEntries - 1L);
        if (from.Ledger == end.Ledger)
            last = Math.Min(last, end.Entry - 1L);
        var bytes = 0;
        await foreach (var read in ledger.ReadAsync(new EntryId(from.Entry), new EntryId(last), cancellationToken).ConfigureAwait(false))
        {
            if (Find(JournalReader.Verified(from.Ledger, read)) is { } found)
                return found;
            if ((bytes += read.Data.Length) >= LookBytes)
                break;
        }
        return null;
    }

    private StreamMark? Find(JournalEntry entry)
    {
        for (var record = entry.Records; record.MoveNext();)
        {
            for (var groups = record.Read().Groups; groups.Left > 0;) // a prepared group names the record before it too
            {
                var group = groups.Next();
                if (!group.IsFollower && group.Stream.SequenceEqual(_stream))
                    return new StreamMark(group.Previous, group.FirstVersion - 1);
            }
        }
        return null;
    }
}
