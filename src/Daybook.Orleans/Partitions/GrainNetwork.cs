using System.Collections.Concurrent;
using Daybook.Core.Remote;
using Daybook.Scheduling;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Reaches partitions through their grains. The calls are one-way: an answer comes as a call of its own. But a reply also corrects what the
/// silos on its way believe of the place of a grain that has moved, and until then each call takes a detour.
/// Orleans drops a call after two detours. So a call with a reply follows every so often, and when a question is late.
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

    public GrainNetwork(IGrainFactory grains, Scheduler scheduler, TimeProvider time)
    {
        (_grains, _scheduler, _time, _open) = (grains, scheduler, time, new OpenQuestions(scheduler, time));
        _self = new Lazy<IAnswers>(() => grains.CreateObjectReference<IAnswers>(this));
        _looking = time.CreateTimer(_ => LookAtOpen(), null, OpenQuestions.Soonest, OpenQuestions.Soonest);
    }

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] question, TimeSpan patience)
    {
        var (letter, answer) = _open.Add(partition, question, patience);
        LinkTo(partition).Questions.Add(letter);
        return new ValueTask<byte[]>(answer);
    }

    public void Send(PartitionId to, byte[] message) => LinkTo(to).Messages.Add(message);

    public Task AnswerAsync(Letter[] answers)
    {
        foreach (var answer in answers)
        {
            if (_open.Answer(answer) is var (partition, question))
                LinkTo(partition).Questions.Add(question);
        }
        return Task.CompletedTask;
    }

    public void Dispose() => _looking.Dispose();

    private void LookAtOpen()
    {
        foreach (var (partition, questions) in _open.TakeLate())
        {
            var link = LinkTo(partition);
            // behind them, so that few are sent again that are still on their way
            link.Questions.Add(Letter.AskingAfter([.. questions]));
            if (_time.GetElapsedTime(link.LocatedAt) < s_betweenLocating)
                continue;
            link.LocatedAt = _time.GetTimestamp();
            _ = LocateAsync(link.Grain);
        }
    }

    private Link LinkTo(PartitionId partition) => _links.GetOrAdd(partition, static (id, network) => network.NewLink(id), this);

    private Link NewLink(PartitionId partition)
    {
        var grain = _grains.GetGrain<IPartitionGrain>(partition.Value);
        var sent = 0;
        return new Link(grain, Outbox<Letter>(questions => grain.AskAsync(_self.Value, questions)), Outbox<byte[]>(grain.ReceiveAsync));

        Outbox<T> Outbox<T>(Func<T[], Task> send) => new(
            items =>
            {
                var sending = send(items);
                if (Interlocked.Increment(ref sent) % CallsPerReply == 1)
                    _ = LocateAsync(grain);
                return sending;
            },
            _scheduler);
    }

    private static async Task LocateAsync(IPartitionGrain grain) =>
        await grain.LocateAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private sealed record Link(IPartitionGrain Grain, Outbox<Letter> Questions, Outbox<byte[]> Messages)
    {
        /// <summary>When a late question last caused a call with a reply.</summary>
        public long LocatedAt { get; set; }
    }
}
