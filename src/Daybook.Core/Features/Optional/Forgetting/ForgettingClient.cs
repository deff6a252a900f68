using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Checks that a subject can be forgotten, places the order, and follows it to its end.</summary>
internal sealed class ForgettingClient(Book book, SubjectErasure erasure) : IForgetting
{
    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromSeconds(1));

    private readonly UnerasedEvents _unerased = new(book);

    private RemovalClient Removals => book.Client.Removals;

    public async ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, bool isKnown, bool force, CancellationToken cancellationToken)
    {
        var order = new ForgettingPlan(subject.Value).ToOrder() with { Force = force };
        await erasure.RequireStoreAsync(subject, cancellationToken).ConfigureAwait(false);
        var findings = new RemovalFindings();
        var redactions = await _unerased.PlanAsync(subject, findings, force, cancellationToken).ConfigureAwait(false);
        if (!isKnown && redactions.Count + findings.Obstacles.Count == 0)
            findings.Blocks($"The book has no data about this subject of the category '{subject.Category}'. Check the id and the tenant.");
        findings.Require(force);
        findings.Add(await Removals.CheckAsync(order, [], cancellationToken).ConfigureAwait(false));
        // These come first, so that an erased key and its notices never pass for success after a crash.
        foreach (var request in redactions)
        {
            var report = await book.Client.Redactions.RunAsync(request, cancellationToken).ConfigureAwait(false);
            findings.Unreached.AddRange(report.Remains.Concat(report.Doubtful.Select(each => $"This may have a plain value too: {each}")));
        }
        var isDurable = await book.Level.IsFinalizedAsync(cancellationToken).ConfigureAwait(false);
        if (isDurable)
            await Removals.PlaceAsync(order, cancellationToken).ConfigureAwait(false);
        var forgotten = await erasure.RunAsync(subject, cancellationToken).ConfigureAwait(false);
        if (isDurable)
            await Removals.WaitAsync(order.Id, cancellationToken).ConfigureAwait(false);
        else
            await RunHereAsync(order with { Token = book.Scheduler.NewId() }, findings, cancellationToken).ConfigureAwait(false);
        await Removals.CheckAgainAsync(order, findings, cancellationToken).ConfigureAwait(false);
        return forgotten with { Unreachable = findings.Unreachable() };
    }

    /// <summary>Daybook 0.6.0 cannot carry out the order, so it is not stored while the book may have or get such a process.</summary>
    private async ValueTask RunHereAsync(RemovalOrder order, RemovalFindings findings, CancellationToken cancellationToken)
    {
        var worker = book.Removals;
        PartitionOwner[] owners = [.. book.Engine.Router.Owners];
        var removal = worker.Create(order, default);
        foreach (var owner in owners)
        {
            foreach (var place in worker.Places)
                await place.EditAsync(owner, removal, cancellationToken).ConfigureAwait(false);
        }
        var clock = book.Scheduler.RunningClock(book.Time);
        for (var looks = 1; !await FollowAsync().ConfigureAwait(false); looks++)
            await book.Scheduler.DelayAsync(s_pauses.After(looks), clock, cancellationToken).ConfigureAwait(false);
        await worker.Host.PurgeAsync(cancellationToken).ConfigureAwait(false);
        foreach (var place in worker.Places)
            await place.FinishAsync(cancellationToken).ConfigureAwait(false);
        if (owners.Length < book.Client.Partitions.Map.Count)
            findings.Remains("The book is at level 0.6.0, so the read models, dead letters and warnings of other processes keep their " +
                "copies. Run 'daybook upgrade finalize', and forget the subject again.");

        async ValueTask<bool> FollowAsync()
        {
            var isDone = true;
            foreach (var owner in owners)
                isDone &= await worker.FollowAsync(owner, order, removal.Scope, findings, cancellationToken).ConfigureAwait(false);
            return isDone;
        }
    }
}
