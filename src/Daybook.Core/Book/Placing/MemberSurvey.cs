using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>Keeps the status of all members, the assignment and the moves of operators up to date. A round does not wait for a slow
/// response, which then counts for the next one.</summary>
/// <param name="book">The book in this process.</param>
/// <param name="assignment">Reads the stored assignment.</param>
/// <param name="meet">Describes a new member.</param>
/// <param name="ask">Requests the status of a member.</param>
/// <param name="calls">Limits the time of each request.</param>
/// <param name="time">The clock.</param>
[Unsupervised("Each call is bounded, and the placement job reads its result.")]
internal sealed class MemberSurvey<TNode>(
    BookNode book, AssignmentKeeper<TNode> assignment, Func<TNode, KnownNode<TNode>> meet, Func<KnownNode<TNode>, Task<NodeStatus>> ask,
    BoundedCall calls, TimeProvider time)
    where TNode : notnull
{
    private readonly Dictionary<TNode, KnownNode<TNode>> _known = [];
    private Task _reading = Task.CompletedTask;
    private Task _comparing = Task.CompletedTask;
    private long _endedAt = time.GetTimestamp();

    public static NodeReach ReachOf(TNode self, KnownNode<TNode>[] members) => new(
        $"{self}", [.. members.Where(each => each.SilentFor >= ServingTimes.Unreachable).Select(each => $"{each.Node}")],
        members.Count(each => each.SilentFor >= ServingTimes.Stall));

    /// <returns>The members, in the given order.</returns>
    public async Task<KnownNode<TNode>[]> RunAsync(IReadOnlyList<TNode> nodes, CancellationToken stopping)
    {
        foreach (var gone in _known.Keys.Except(nodes).ToList())
            _known.Remove(gone);
        KnownNode<TNode>[] members = [.. nodes.Select(node => _known.GetValueOrDefault(node) ?? (_known[node] = meet(node)))];
        foreach (var member in members.Where(each => each.Asking.IsCompleted))
            member.Asking = calls.TryAsync(token => AskAsync(member, token), stopping);
        if (_reading.IsCompleted)
            _reading = ReadMovesAsync(stopping);
        var asking = members.Where(each => !book.Suspected.Contains(each.Node)).Select(each => each.Asking);
        var responses = Task.WhenAll([_reading, assignment.RefreshAsync(members, stopping), .. asking]);
        await calls.EndsWithinAsync(responses, ServingTimes.Round / 2, stopping).ConfigureAwait(false);
        stopping.ThrowIfCancellationRequested();

        // A process that was paused must not blame the others for their silence.
        var elapsed = TimeSpan.FromTicks(Math.Min(time.GetElapsedTime(_endedAt).Ticks, (1.5 * ServingTimes.Round).Ticks));
        _endedAt = time.GetTimestamp();
        var mayJudge = book.Serving.Impairment != Impairment.Coordinator;
        foreach (var member in members)
        {
            member.Tick(elapsed, mayJudge, book.Serving.IsSlow);
            member.IsSuspected = mayJudge && book.Suspected.Contains(member.Node);
        }
        if (_comparing.IsCompleted && book.Serving.Sink.Mark is { } mark && members.Any(each => (each.Status?.SinkMark ?? mark) != mark))
            _comparing = calls.TryAsync(book.Serving.Sink.RefreshAsync, stopping);
        return members;
    }

    private async Task AskAsync(KnownNode<TNode> member, CancellationToken abandoned)
    {
        var status = await ask(member).ConfigureAwait(false);
        if (!abandoned.IsCancellationRequested) // it may have been overtaken
            member.Heard(status);
    }

    private async Task ReadMovesAsync(CancellationToken stopping)
    {
        if (await calls.TryAsync(book.RefreshMovedAsync, stopping).ConfigureAwait(false) is not null)
            book.Serving.Candidacy.NoteFailure();
    }
}
