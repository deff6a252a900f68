using System.Collections.Concurrent;
using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Reaches partitions through their grains. The calls are one-way: an answer comes as a call of its own. But a reply also corrects what the
/// silos on its way believe of the place of a grain that has moved, and until then each call takes a detour.
/// Orleans drops a call after two detours. So a call with a reply follows every so often, and when a question is late.
/// While a client's gateway rejects that call, the client's questions go through an <see cref="IRelayGrain"/>. A client needs all this
/// only for partitions that its <see cref="GatewayLanes"/> do not reach.
/// </summary>
internal sealed class GrainNetwork : IPartitionNetwork, IAnswers, IDisposable
{
    private const int CallsPerReply = 100;

    /// <summary>A busy partition has late questions all the time.</summary>
    private static readonly TimeSpan s_betweenLocating = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentDictionary<PartitionId, Link> _links = new();
    private readonly OpenQuestions _open;
    private readonly IGrainFactory _grains;
    private readonly Scheduler _scheduler;
    private readonly TimeProvider _time;
    private readonly Lazy<IAnswers> _self;
    private readonly ITimer _looking;
    private readonly GatewayLanes? _lanes;

    /// <param name="grains">Reaches the grains.</param>
    /// <param name="scheduler">Runs the sending.</param>
    /// <param name="time">Measures how late answers are.</param>
    /// <param name="log">Logs calls that cannot be sent.</param>
    /// <param name="silo">In a silo, what takes the answers for it; null in a client.</param>
    public GrainNetwork(IGrainFactory grains, Scheduler scheduler, TimeProvider time, SendLog log, Func<IAnswers>? silo = null)
    {
        Log = log;
        (_grains, _scheduler, _time, _open) = (grains, scheduler, time, new OpenQuestions(scheduler, time));
        _self = new Lazy<IAnswers>(silo ?? (() => grains.CreateObjectReference<IAnswers>(this)));
        if (silo is null)
            _lanes = new GatewayLanes(key => grains.GetGrain<IRelayGrain>(key), () => _self.Value, log, scheduler, time);
        _looking = time.CreateTimer(_ => LookAtOpen(), null, OpenQuestions.Soonest, OpenQuestions.Soonest);
    }

    public SendLog Log { get; }

    public IPartitionGrain GrainOf(PartitionId partition) => LinkTo(partition).Grain;

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout)
    {
        var (letter, answer) = _open.Add(partition, request, timeout);
        Ask(partition, letter);
        return new ValueTask<byte[]>(answer);
    }

    public void Send(PartitionId to, byte[] message) => LinkTo(to).Messages.Add(message);

    public async ValueTask MoveAsync(PartitionId partition, PartitionId beside, CancellationToken cancellationToken)
    {
        try
        {
            await _grains.GetGrain<IRelayGrain>(0).MoveAsync(partition.Value, beside.Value).WaitAsync(cancellationToken)
                .ConfigureAwait(false);
        }
        catch (Exception e) when (e is OrleansException or TimeoutException)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"The silo that hosts partition {beside} did not respond, so it is not known whether partition {partition} is being " +
                $"moved there: {e.Message}", e);
        }
    }

    public Task AnswerAsync(Letter[] answers)
    {
        foreach (var answer in answers)
        {
            if (_open.Answer(answer) is var (partition, question))
                Ask(partition, question);
        }
        return Task.CompletedTask;
    }

    /// <summary>Sends the questions of another process, which gets the answers directly.</summary>
    public Task ForwardAsync(PartitionId partition, IAnswers asker, Letter[] questions)
    {
        var link = LinkTo(partition);
        LocateIfDue(link);
        return link.Grain.AskAsync(asker, questions);
    }

    public void Dispose() => _looking.Dispose();

    private void Ask(PartitionId partition, Letter question)
    {
        if (_lanes?.TrySend(partition, question) == true)
            return;
        var link = LinkTo(partition);
        link.LastQuestion = Math.Max(link.LastQuestion, question.Number);
        link.Questions.Add(question);
    }

    /// <summary>Asks after late questions the way they went, so that few are sent again that are still on their way.</summary>
    private void LookAtOpen()
    {
        foreach (var (partition, late) in _open.TakeLate())
        {
            var link = LinkTo(partition);
            var last = link.LastQuestion;
            long[] byLane = [.. late.Where(number => number > last)];
            if (byLane is not [] && _lanes?.TrySend(partition, Letter.AskingAfter(byLane)) == true)
                late.RemoveAll(number => number > last);
            if (late.Count == 0)
                continue;
            link.Questions.Add(Letter.AskingAfter([.. late]));
            LocateIfDue(link);
        }
    }

    private void LocateIfDue(Link link)
    {
        if (_time.GetElapsedTime(link.LocatedAt) < s_betweenLocating)
            return;
        link.LocatedAt = _time.GetTimestamp();
        _ = LocateAsync(link);
    }

    private Link LinkTo(PartitionId partition) => _links.GetOrAdd(partition, static (id, network) => network.NewLink(id), this);

    private Link NewLink(PartitionId partition)
    {
        var (link, sent) = (new Link(_grains.GetGrain<IPartitionGrain>(partition.Value)), 0);
        link.Questions = Outbox<Letter>(
            questions => link.IsRelayed
                ? _grains.GetGrain<IRelayGrain>(0).AskAsync(partition.Value, _self.Value, questions)
                : link.Grain.AskAsync(_self.Value, questions),
            static question => question.Bytes.Length);
        link.Messages = Outbox<byte[]>(link.Grain.ReceiveAsync, static message => message.Length);
        return link;

        Outbox<T> Outbox<T>(Func<T[], Task> send, Func<T, int> bytesOf) => new(
            Log.Watching<T>(items =>
            {
                var sending = send(items);
                if (Interlocked.Increment(ref sent) % CallsPerReply == 1)
                    _ = LocateAsync(link);
                return sending;
            }),
            bytesOf,
            _scheduler);
    }

    private async Task LocateAsync(Link link)
    {
        _ = _lanes?.SearchAsync();
        try
        {
            await link.Grain.LocateAsync().ConfigureAwait(false);
            link.IsRelayed = false;
        }
        catch (Exception e)
        {
            // A silo that is slow or gone says nothing about the gateway.
            link.IsRelayed |= _lanes is not null && e is not (TimeoutException or SiloUnavailableException);
        }
    }

    private sealed class Link(IPartitionGrain grain)
    {
        public IPartitionGrain Grain => grain;

        public Outbox<Letter> Questions { get; set; } = null!;

        public Outbox<byte[]> Messages { get; set; } = null!;

        /// <summary>When a late question last caused a call with a reply.</summary>
        public long LocatedAt { get; set; }

        /// <summary>The highest number of a question that did not go by a lane.</summary>
        public long LastQuestion { get; set; }

        public bool IsRelayed { get; set; }
    }
}
