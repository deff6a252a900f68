using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>The dry run of a redaction in one partition. It edits all that the partition stores, keeps nothing, and notes what has changed
/// and what still has an old value.</summary>
internal sealed class PartitionSurvey(RedactionScope scope, IReadOnlyList<IDataPlace> places) : IDataSurvey
{
    private readonly Findings _findings = new();
    private readonly RecordRedaction _editor = new(scope);
    private readonly RecordSearch _search = new(scope);

    public IDataEditor Editor { get; } = new PartitionRedaction(scope);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: a ledger was deleted while it was read.</exception>
    public async ValueTask<Findings> RunAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        try
        {
            var (journal, manifest) = (owner.Journal.Reader, owner.Journal.Manifest);
            await foreach (var entry in TimerLedger.ReadAsync(journal, manifest, cancellationToken).ConfigureAwait(false))
                await ExamineAsync(StoredRecords.Of(entry), cancellationToken).ConfigureAwait(false);
            await foreach (var outcomes in StoredRecords.KeptOutcomesAsync(journal, manifest, cancellationToken).ConfigureAwait(false))
                await ExamineAsync(outcomes, cancellationToken).ConfigureAwait(false);
            await ReadJournalAsync(new JournalCursor(journal, manifest.Start), owner.Feed.Head, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Truncated or ErrorCode.NoSuchLedger)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"Partition {owner.Id} was rewritten while it was searched. Try again.", e);
        }
        scope.Findings = _findings;
        foreach (var place in places)
            await place.SurveyAsync(owner, this, cancellationToken).ConfigureAwait(false);
        if (scope.Encrypted.Unreadable > 0)
            _findings.Remains(Place.Unreadable);
        return _findings;
    }

    public async ValueTask<bool> HasOldValueAsync(StreamId stream, byte[] json, CancellationToken cancellationToken) =>
        scope.Covers(stream) && await scope.LoadedAsync(() => _search.Has(json), cancellationToken).ConfigureAwait(false);

    public void Changes(string kind) => _findings.Changes(Place.Feature, kind);

    public void Remains(string sentence) => _findings.Remains(Place.Feature, sentence);

    private async ValueTask ReadJournalAsync(JournalCursor cursor, JournalOffset end, CancellationToken cancellationToken)
    {
        await using var disposing = cursor.ConfigureAwait(false);
        while (await cursor.ReadDurableAsync(end, cancellationToken).ConfigureAwait(false) is { } entry)
            await ExamineAsync(StoredRecords.Of(entry), cancellationToken).ConfigureAwait(false);
        if (cursor.Next < end)
            throw new DaybookException(
                ErrorCode.Corrupted, $"The journal of partition {scope.Context.Partition} ends before offset {end}, which is durable.");
    }

    private async ValueTask ExamineAsync(StoredRecords records, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        _findings.Add((await scope.LoadedAsync(() => Examine(records), cancellationToken).ConfigureAwait(false)).All);
    }

    private Findings Examine(StoredRecords records)
    {
        var found = scope.Findings = new Findings();
        using var edited = new RecordEncoder();
        records.Visit(Visit);
        return found;

        void Visit(in JournalRecord record)
        {
            edited.Rewind(0);
            if (_editor.TryEdit(record, edited))
                _search.Search(new JournalRecord(record.Kind, edited.WrittenSpan[1..]), found);
            else
                _search.Search(record, found);
        }
    }
}
