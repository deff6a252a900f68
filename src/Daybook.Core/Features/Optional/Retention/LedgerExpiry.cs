using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Diagnostics;

namespace Daybook.Core.Features;

/// <summary>
/// Has the events of one closed ledger expire, in an order in which a crash at any point loses nothing but them: find them, keep every
/// state in a snapshot, let the projections pass, write a ledger without them, then the journal's manifest, then delete the old ledger.
/// </summary>
internal sealed class LedgerExpiry(
    PartitionOwner owner, PartitionServices services, RetentionRules rules, SharedEvents shared,
    RunningRegistry consumers,
    Func<CancellationToken, ValueTask> pace)
{
    private const int StreamsAtOnce = 256;

    private readonly ProgressMeter _progress = new(
        services.Logging.CreateLogger(LogCategories.Retention), services.Time, $"The expiry in partition {owner.Id}", "streams");

    /// <summary>How many streams lost events.</summary>
    public int Streams { get; private set; }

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
        var survey = await SurveyAsync(link, end, before, cancellationToken).ConfigureAwait(false);
        var newest = survey.HasEventsAhead ? await WrittenByAsync(end, survey.Clock, cancellationToken).ConfigureAwait(false)
            : survey.Newest;
        newest = newest > before.Newest ? newest : before.Newest;
        Times = new LedgerTimes(survey.Clock.Latest, newest);
        var now = services.Time.GetUtcNow();
        var policies = survey.Prefixes.Select(prefix => rules.Of(prefix)!).ToList();
        if (policies.Exists(policy => IsDue(policy, now - newest)))
            await ExpireAsync(link, end, survey.Late, now - newest, cancellationToken).ConfigureAwait(false);
        return policies.Union(shared.Policies).Select(policy => NextLook(policy, newest, now)).Append(DateTimeOffset.MaxValue).Min();
    }

    /// <summary>Whether a policy may let events go in a ledger of some age.</summary>
    private static bool IsDue(Retention? policy, TimeSpan age) => policy?.Events is not null || policy?.Age <= age;

    private async ValueTask ExpireAsync(
        JournalLedger link, JournalOffset end, LateCommits late, TimeSpan age, CancellationToken cancellationToken)
    {
        await shared.ResolveAsync(age, pace, cancellationToken).ConfigureAwait(false);
        var groups = new ExpiringGroups(stream => IsDue(rules.Of(stream), age), shared.Keeps, ReleaseAsync);
        var entries = owner.Journal.ReadAsync(link.First, end, cancellationToken);
        await groups.ChooseAsync(entries, pace, cancellationToken).ConfigureAwait(false);
        if (groups.Streams == 0)
            return;
        var visible = await late.EndAsync(owner.Journal.Reader, end, owner.Feed.Head, cancellationToken).ConfigureAwait(false);
        await consumers.ReleaseAsync(owner.Id, visible, rules, cancellationToken).ConfigureAwait(false);
        await new LedgerRewrite(owner.Journal, groups, pace).RunAsync(link, end, cancellationToken).ConfigureAwait(false);
        Streams = groups.Streams;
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
        JournalLedger link, JournalOffset end, LedgerTimes before, CancellationToken cancellationToken)
    {
        var clock = new JournalClock(services.Time.GetUtcNow()) { Latest = before.Latest };
        var survey = new LedgerSurvey(stream => rules.Of(stream) is not null, shared.Note) { Clock = clock };
        await survey.RunAsync(owner.Journal.ReadAsync(link.First, end, cancellationToken), pace, cancellationToken).ConfigureAwait(false);
        return survey;
    }

    private async ValueTask<IReadOnlyDictionary<string, long>> ReleaseAsync(
        IReadOnlyDictionary<string, long> streams, CancellationToken cancellationToken)
    {
        var released = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var some in streams.Chunk(StreamsAtOnce))
        {
            var versions = await Task.WhenAll(some.Select(each => ReleaseAsync(new StreamId(each.Key), each.Value, cancellationToken)))
                .ConfigureAwait(false);
            foreach (var (stream, version) in some.Zip(versions))
                released[stream.Key] = version;
            _progress.Add(some.Length);
            await pace(cancellationToken).ConfigureAwait(false);
        }
        return released;
    }

    /// <summary>Sees to it that a stream's state needs none of its expired events. If that cannot be, they stay.</summary>
    /// <returns>The version of the last event that may go; 0 for none.</returns>
    private async Task<long> ReleaseAsync(StreamId stream, long inLedger, CancellationToken cancellationToken)
    {
        try
        {
            var look = new ReadRequest(stream, null) { ShowsDeleted = true }; // it may keep tagged events for others
            owner.Post(look);
            var view = await look.AnswerAsync(cancellationToken).ConfigureAwait(false);
            var last = Math.Min(inLedger, view.Version - (rules.Of(stream.Value)!.Events ?? 0));
            if (last < 1 || services.Models.Now.AggregateOf(stream) is not { } model)
                return 0;
            await KeptState.KeepAsync(owner, stream, model, view.SnapshotVersion >= last ? view.Snapshot : Location.None)
                .WaitAsync(cancellationToken).ConfigureAwait(false);
            return last;
        }
        catch (DaybookException e)
        {
            Kept = e;
            return 0;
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
}

/// <summary>How far time had come at the end of a ledger.</summary>
/// <param name="Latest">The journal's last stamp that was in order.</param>
/// <param name="Newest">The time from which the age of its events counts. It never goes back, so that no stream gets a gap.</param>
internal readonly record struct LedgerTimes(DateTimeOffset Latest, DateTimeOffset Newest);
