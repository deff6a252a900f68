using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// Finds a subject's personal data that erasing its key leaves readable, because it was stored before its marks took effect. The first
/// search of a process reads the whole book. Later ones skip the start of each journal, as far as it has no such data about anybody.
/// </summary>
internal sealed class UnerasedEvents(Book book)
{
    private const string Reason = "Its data subject was forgotten";
    private const int RecordsAtOnce = 512;

    private readonly AsyncLock _turn = new(book.Scheduler);
    private readonly Dictionary<PartitionId, JournalOffset> _clean = [];
    private BookModel? _searchedWith;

    /// <summary>Plans the redactions of plain values, and reports what none can remove.</summary>
    public async ValueTask<List<RedactionRequest>> PlanAsync(
        StreamId subject, IRemovalFindings findings, bool force, CancellationToken cancellationToken)
    {
        var found = await FindAsync(subject.Value, cancellationToken).ConfigureAwait(false);
        foreach (var stream in found.Where(each => each.Members.Length == 0).Select(each => each.Event.Stream.Value).Distinct())
        {
            var keys = book.Model.Codec.Personal.RequiredKeys;
            await keys.LoadMissingAsync([stream], cancellationToken).ConfigureAwait(false);
            if (keys.Find(stream)?.ForgottenAt is null)
                findings.Blocks($"Events of '{stream}' were encrypted for that stream before they named their subject. Forget it first.");
        }
        var requests =
            from each in found
            where each.Members.Length > 0
            let fields = BlankFields.Of(each.Event, each.Members)
            group (each.Event.Version.Value, Fields: fields)
                by (each.Event.Stream, each.Event.Type, string.Join<RedactedField>('\n', fields)) into alike
            select new RedactionRequest(alike.Key.Stream, [.. alike.Select(each => each.Value)], alike.First().Fields, Reason)
            {
                Force = force, ExcludeDoubtful = true,
            };
        return await requests.ToAsyncEnumerable().Where((request, token) => IsPossibleAsync(request, findings, token))
            .ToListAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<bool> IsPossibleAsync(RedactionRequest request, IRemovalFindings findings, CancellationToken cancellationToken)
    {
        try
        {
            await book.Client.Redactions.PreviewAsync(request, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (DaybookException e) when (e.Code is ErrorCode.InvalidArgument or ErrorCode.TooLarge)
        {
            findings.Blocks($"The stream '{request.Stream}' has the subject's data in plain text, and it cannot be redacted. {e.Message}");
            return false;
        }
    }

    /// <returns>The events with their plain members. One without any is encrypted for its stream instead of the subject.</returns>
    private async ValueTask<List<(RecordedEvent Event, string[] Members)>> FindAsync(string subject, CancellationToken cancellationToken)
    {
        var found = new List<(RecordedEvent, string[])>();
        var model = book.Model;
        if (model.Codec.Personal.Types.Count == 0)
            return found;
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_searchedWith != model)
            _clean.Clear();
        _searchedWith = model;
        foreach (var partition in book.Client.Partitions.Map.All)
            await SearchAsync(partition, HasNone, cancellationToken).ConfigureAwait(false);
        return found;

        bool HasNone(RecordedEvent recorded)
        {
            var exposed = ExposedValues.In(model.Codec, recorded);
            if (exposed.Contains((subject, null)))
                found.Add((recorded, []));
            if (exposed.Where(each => each.Subject == subject).Select(each => each.Member).OfType<string>().ToArray() is [_, ..] plain)
                found.Add((recorded, plain));
            return exposed.Count == 0;
        }
    }

    private async ValueTask SearchAsync(PartitionId partition, Func<RecordedEvent, bool> isClean, CancellationToken cancellationToken)
    {
        var range = await book.Client.Partitions.RecordedRangeAsync(partition, cancellationToken).ConfigureAwait(false);
        var next = _clean.GetValueOrDefault(partition) is var known && known > range.Start && known <= range.End ? known : range.Start;
        for (var hasNone = true; next < range.End;)
        {
            var batch = await book.Client.Partitions.ReadFeedAsync(partition, next, RecordsAtOnce, cancellationToken).ConfigureAwait(false);
            foreach (var recorded in batch.Events)
                hasNone &= isClean(recorded);
            next = batch.Next;
            if (hasNone)
                _clean[partition] = next;
        }
    }
}
