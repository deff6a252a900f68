using System.Collections.Concurrent;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>
/// Has the events of one closed ledger expire, in an order in which a crash at any point loses nothing but them: find them, keep every
/// state in a snapshot, let the projections pass, write a ledger without them, then the journal's manifest, then delete the old ledger.
/// </summary>
internal sealed class LedgerExpiry(
    PartitionOwner owner, PartitionServices services, RetentionRules rules, SharedEvents shared,
    Func<PartitionId, JournalOffset, CancellationToken, ValueTask> settle,
    Func<CancellationToken, ValueTask> pace)
{
    private const int StreamsAtOnce = 256;
    private readonly ConcurrentDictionary<string, long> _expired = new(StringComparer.Ordinal);

    /// <summary>How many streams lost events.</summary>
    public int Streams => _expired.Count;

    /// <summary>Why events stay that should go; null when none do.</summary>
    public DaybookException? Kept { get; private set; }

    /// <summary>Known once the ledger has been read.</summary>
    public LedgerTimes Times { get; private set; }

    /// <param name="link">The ledger.</param>
    /// <param name="end">The offset after its last record.</param>
    /// <param name="before">The <see cref="Times"/> of the previous ledger.</param>
    /// <param name="cancellationToken">Stops between two steps.</param>
    /// <returns>When to look at the ledger again.</returns>
    public async ValueTask<DateTimeOffset> RunAsync(
        JournalLedger link, JournalOffset end, LedgerTimes before, CancellationToken cancellationToken)
    {
        var survey = await SurveyAsync(link, end, before, shared.Note, cancellationToken).ConfigureAwait(false);
        var newest = survey.HasEventsAhead ? await WrittenByAsync(end, survey.Clock, cancellationToken).ConfigureAwait(false)
            : survey.Newest;
        newest = newest > before.Newest ? newest : before.Newest;
        Times = new LedgerTimes(survey.Clock.Latest, newest);
        var now = services.Time.GetUtcNow();
        var due = Due(survey, now - newest);
        if (due.Any() && await shared.ResolveAsync(now - newest, pace, cancellationToken).ConfigureAwait(false))
            due = Due(await SurveyAsync(link, end, before, shared.Keeps, cancellationToken).ConfigureAwait(false), now - newest);
        foreach (var some in due.Chunk(StreamsAtOnce))
        {
            await Task.WhenAll(some.Select(stream => ExpireAsync(stream, cancellationToken))).ConfigureAwait(false);
            await pace(cancellationToken).ConfigureAwait(false);
        }
        if (!_expired.IsEmpty)
        {
            var visible = await survey.Late.EndAsync(owner.Journal.Reader, end, owner.Feed.Head, cancellationToken).ConfigureAwait(false);
            await settle(owner.Id, visible, cancellationToken).ConfigureAwait(false);
            await new LedgerRewrite(owner.Journal, _expired, shared.Keeps, pace).RunAsync(link, end, cancellationToken)
                .ConfigureAwait(false);
        }
        return survey.Streams.Keys.Select(stream => rules.Of(stream)!).Union(shared.Policies)
            .Select(policy => NextLook(policy, newest, now)).Append(DateTimeOffset.MaxValue).Min();
    }

    /// <summary>A time by which a closed ledger had been written: the next stamp that is in order, or else the present.</summary>
    private async ValueTask<DateTimeOffset> WrittenByAsync(JournalOffset end, JournalClock ledger, CancellationToken cancellationToken)
    {
        var now = services.Time.GetUtcNow();
        var clock = new JournalClock(now) { Latest = ledger.Latest };
        return await CutRecord.ReadAsync(owner.Journal.Reader, end, owner.Feed.Head, cancellationToken).Select(record => record.Time)
            .FirstOrDefaultAsync(time => time is { } stamp && clock.Add(stamp) == StampOrder.InOrder, cancellationToken)
            .ConfigureAwait(false) ?? now;
    }

    private async ValueTask<LedgerSurvey> SurveyAsync(
        JournalLedger link, JournalOffset end, LedgerTimes before, KeepsGroup keeps, CancellationToken cancellationToken)
    {
        var clock = new JournalClock(services.Time.GetUtcNow()) { Latest = before.Latest };
        var survey = new LedgerSurvey(stream => rules.Of(stream) is not null, keeps) { Clock = clock };
        await survey.RunAsync(owner.Journal.ReadAsync(link.First, end, cancellationToken), pace, cancellationToken).ConfigureAwait(false);
        return survey;
    }

    /// <summary>The streams whose policies may let events go in a ledger of some age.</summary>
    private IEnumerable<SurveyedStream> Due(LedgerSurvey survey, TimeSpan age) => survey.Streams
        .Select(stream => new SurveyedStream(stream.Key, rules.Of(stream.Key)!, stream.Value))
        .Where(stream => stream.Policy.Events is not null || stream.Policy.Age <= age);

    /// <summary>Notes how far a stream has expired, once its state needs none of those events. If that cannot be, they stay.</summary>
    private async Task ExpireAsync(SurveyedStream stream, CancellationToken cancellationToken)
    {
        try
        {
            var id = new StreamId(stream.Name);
            var look = new ReadRequest(id, null);
            owner.Post(look);
            var view = await look.AnswerAsync(cancellationToken).ConfigureAwait(false);
            var last = Math.Min(stream.Last, view.Version - (stream.Policy.Events ?? 0));
            if (last < 1 || services.Models.Now.AggregateOf(id) is not { } model)
                return;
            await KeptState.KeepAsync(owner, id, model, view.SnapshotVersion >= last ? view.Snapshot : Location.None)
                .WaitAsync(cancellationToken).ConfigureAwait(false);
            _expired[stream.Name] = last;
        }
        catch (DaybookException e)
        {
            Kept = e;
        }
    }

    /// <summary>A ledger is read again when its events are old enough, or were not let go. Where their number counts, it is when the ledger
    /// is twice as old: so it is read a few times in its life.</summary>
    private DateTimeOffset NextLook(Retention policy, DateTimeOffset newest, DateTimeOffset now)
    {
        if (policy.Age is { } age && newest + age > now)
            return newest + age;
        if (policy.Age is not null)
            return Kept is null ? DateTimeOffset.MaxValue : now + rules.Pause;
        return now + (now - newest > rules.Pause ? now - newest : rules.Pause);
    }

    private readonly record struct SurveyedStream(string Name, Retention Policy, long Last);
}

/// <summary>How far time had come at the end of a ledger.</summary>
/// <param name="Latest">The journal's last stamp that was in order.</param>
/// <param name="Newest">The time from which the age of its events counts. It never goes back, so that no stream gets a gap.</param>
internal readonly record struct LedgerTimes(DateTimeOffset Latest, DateTimeOffset Newest);
