using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>
/// Finds a subject's personal data that erasing its key leaves readable, because it was stored before its marks took effect. The first
/// search reads the whole book. Later ones read the <see cref="ExposedSpans"/>, and what was recorded since.
/// </summary>
internal sealed class UnerasedEvents(Book book)
{
    private const string Reason = "Its data subject was forgotten";
    private const int RecordsAtOnce = 512;
    private const int PartitionsAtOnce = 8;

    /// <summary>Callers take turns, so that each starts from what the last has found.</summary>
    private readonly AsyncLock _turn = new(book.Scheduler);

    /// <summary>The last result for each partition, and how many more records it spares than the stored one.</summary>
    private readonly ConcurrentDictionary<PartitionId, (ExposedSpans Spans, long Unsaved)> _last = new();

    /// <summary>Plans the redactions of plain values, and reports what none can remove.</summary>
    public async ValueTask<List<RedactionRequest>> PlanAsync(
        StreamId subject, IRemovalFindings findings, bool force, CancellationToken cancellationToken)
    {
        var found = await FindAsync(subject.Value, cancellationToken).ConfigureAwait(false);
        foreach (var type in found.Where(each => each.Members is null).Select(each => each.Event.Type).Distinct())
        {
            findings.Blocks($"Events of the type '{type}' have the subject's data in plain text, and only their upcast marks it. Add " +
                "[PersonalData] and [DataSubject] to the members of the old class too, so that forgetting redacts them.");
        }
        foreach (var stream in found.Where(each => each.Members is []).Select(each => each.Event.Stream.Value).Distinct())
        {
            var keys = book.Model.Codec.Personal.RequiredKeys;
            await keys.LoadMissingAsync([stream], cancellationToken).ConfigureAwait(false);
            if (keys.Find(stream)?.ForgottenAt is null)
                findings.Blocks($"Events of '{stream}' were encrypted for that stream before they named their subject. Forget it first.");
        }
        var requests =
            from each in found
            where each.Members is [_, ..]
            let fields = BlankFields.Of(each.Event, each.Members!)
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

    /// <returns>The events with their plain members. One without any is encrypted for its stream instead of the subject. Null stands for
    /// members that only an upcast marks.</returns>
    private async ValueTask<List<(RecordedEvent Event, string[]? Members)>> FindAsync(string subject, CancellationToken cancellationToken)
    {
        var found = new List<(RecordedEvent, string[]?)>();
        var codec = book.Model.Codec;
        if (codec.Personal.Types.Count == 0)
            return found;
        var marks = MarksOf(codec);
        using var turn = await _turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        foreach (var some in book.Client.Partitions.Map.All.Chunk(PartitionsAtOnce))
        {
            var searches = some.Select(partition => SearchAsync(partition, codec, marks, subject, cancellationToken));
            found.AddRange((await Task.WhenAll(searches).ConfigureAwait(false)).SelectMany(each => each));
        }
        return found;
    }

    /// <summary>A hash of all that decides whether an event exposes anybody's data.</summary>
    private static string MarksOf(EventCodec codec)
    {
        var names = codec.Personal.Types.Select(type => type.Name).ToHashSet();
        var marks =
            from type in codec.Personal.Types
            from member in type.Members
            select string.Join(' ', type.Name, type.HasIndirectSubject, string.Join(',', type.SubjectCategories), member.Name,
                member.Subject, member.FollowsOthers, member.IsOmitted, Convert.ToHexString(member.Erased));
        var text = string.Join('\n', marks.Concat(codec.Versions.Expand(names).Except(names)).Order(StringComparer.Ordinal));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);
    }

    private async Task<List<(RecordedEvent, string[]?)>> SearchAsync(
        PartitionId partition, EventCodec codec, string marks, string subject, CancellationToken cancellationToken)
    {
        var found = new List<(RecordedEvent, string[]?)>();
        var partitions = book.Client.Partitions;
        var coordinator = await book.Checked.CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        var (known, unsaved) = _last.TryGetValue(partition, out var last) && last.Spans.Marks == marks ? last
            : (await ExposedSpans.ReadAsync(coordinator, partition, marks, cancellationToken).ConfigureAwait(false), 0);
        var range = await partitions.RecordedRangeAsync(partition, cancellationToken).ConfigureAwait(false);
        var searched = ExposedSpans.None(marks) with { Next = range.End.Value };
        foreach (var span in known.Within(range.Start.Value, range.End.Value))
        {
            for (var next = span.First; next < span.Next;)
            {
                var most = (int)Math.Min(RecordsAtOnce, span.Next - next);
                var batch = await partitions.ReadFeedAsync(partition, new(next), most, cancellationToken).ConfigureAwait(false);
                var read = new RecordSpan(next, Math.Min(batch.Next.Value, span.Next));
                var exposes = false;
                foreach (var recorded in batch.Events.TakeWhile(each => each.Position.Offset.Value < span.Next))
                    exposes |= Exposes(recorded);
                if (exposes)
                    searched.Add(read);
                else
                    unsaved += read.Next - read.First;
                next = read.Next;
            }
        }
        var saves = unsaved >= RecordsAtOnce && await book.Level.IsFinalizedAsync(cancellationToken).ConfigureAwait(false);
        if (saves)
            await searched.WriteAsync(coordinator, partition, cancellationToken).ConfigureAwait(false);
        _last[partition] = (searched, saves ? 0 : unsaved);
        return found;

        bool Exposes(RecordedEvent recorded)
        {
            var exposed = ExposedValues.In(codec, recorded);
            if (exposed.Contains((subject, null)))
                found.Add((recorded, []));
            if (exposed.Where(each => each.Subject == subject).Select(each => each.Member).OfType<string>().ToArray() is [_, ..] plain)
                found.Add((recorded, plain));
            var upcast = ExposedValues.BehindUpcast(codec, recorded);
            if (upcast.Contains(subject))
                found.Add((recorded, null));
            return exposed.Count > 0 || upcast.Length > 0;
        }
    }
}
