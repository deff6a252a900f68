using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Decides about a type that differs only from a release that was abandoned, as that of a hotfix does. Such a release may have stored
/// nothing that matters, so this searches the journals for a value that the type would misread, newest ledgers first.
/// </summary>
/// <param name="storage">The store of the book.</param>
/// <param name="isOnlyWriter">Whether no other release can be running.</param>
internal sealed class HotfixCheck(StoredBook storage, bool isOnlyWriter)
{
    private const long MaxBytes = 128 << 20;

    /// <summary>The mismatches that no value has confirmed so far.</summary>
    private readonly List<(ShapeMismatch Mismatch, byte[] Name)> _open = [];

    /// <summary>Those of which some value could not be examined.</summary>
    private readonly HashSet<ShapeMismatch> _unproved = [];

    private long _bytes;

    /// <summary>
    /// The mismatches that affect no stored value. Where that cannot be proved, one is harmless if it follows a rollback, the search finds
    /// nothing, and the release that is running has it too.
    /// </summary>
    public async ValueTask<List<ShapeMismatch>> HarmlessAsync(IEnumerable<ShapeMismatch> mismatches, CancellationToken cancellationToken)
    {
        _open.AddRange(mismatches.Where(found => found.FollowsRollback || (isOnlyWriter && found.ReadsFirst))
            .Select(found => (found, Encoding.UTF8.GetBytes(found.Type.Name))));
        var isComplete = _open.Count == 0 || await TrySearchAsync(cancellationToken).ConfigureAwait(false);
        return [.. _open.Select(open => open.Mismatch)
            .Where(found => (isComplete && !_unproved.Contains(found)) || (found.FollowsRollback && found.IsInherited))];
    }

    /// <returns>False if part of the book was not searched.</returns>
    private async ValueTask<bool> TrySearchAsync(CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var journal in storage.ReadJournalsAsync(cancellationToken).ConfigureAwait(false))
            {
                if (!await TrySearchAsync(journal, cancellationToken).ConfigureAwait(false))
                    return false;
            }
            return true;
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            return false; // a journal that is damaged, or was truncated meanwhile, proves nothing
        }
    }

    private async ValueTask<bool> TrySearchAsync(StoredJournal journal, CancellationToken cancellationToken)
    {
        // The index of command ids keeps results whose records are gone.
        if (await journal.LacksEventsAsync(cancellationToken).ConfigureAwait(false))
            _unproved.UnionWith(_open.Select(open => open.Mismatch).Where(found => found.Type.Kind == StoredKind.Result));
        var end = new JournalOffset(long.MaxValue);
        foreach (var link in (await journal.ReadLedgersAsync(cancellationToken).ConfigureAwait(false)).Reverse())
        {
            var first = link.First > journal.Start ? link.First : journal.Start;
            await foreach (var entry in journal.Reader.ReadAsync(first, end, cancellationToken).ConfigureAwait(false))
            {
                Search(entry);
                if (_open.Count == 0 || (_bytes += entry.Data.Length) > MaxBytes)
                    return false;
            }
            end = first;
        }
        return true;
    }

    private void Search(JournalEntry entry)
    {
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            if (record.Time is not null && record.Command.Result() is { } result)
                Examine(StoredKind.Result, Encoding.UTF8.GetBytes(result.Type), result.Data.Span);
            for (var groups = record.Groups; groups.Left > 0;)
            {
                var group = groups.Next();
                for (var decoder = new RecordDecoder(group.HasExpired ? default : group.Events); !decoder.AtEnd;)
                {
                    var stored = StoredEvent.Read(ref decoder);
                    Examine(StoredKind.Event, stored.Type, group.Events.Slice(stored.BodyStart, stored.BodyLength));
                }
            }
        }
    }

    private void Examine(StoredKind kind, ReadOnlySpan<byte> name, ReadOnlySpan<byte> body)
    {
        for (var i = _open.Count - 1; i >= 0; i--)
        {
            var found = _open[i].Mismatch;
            if (found.Type.Kind != kind || !name.SequenceEqual(_open[i].Name))
                continue;
            if (found.Type.IsOfCustomSerializer || AffectedValues.TryParse(body) is not { } value)
                _unproved.Add(found);
            else if (found.Affects(value))
                _open.RemoveAt(i);
        }
    }
}
