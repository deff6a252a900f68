using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook.Orleans.Relay;

/// <summary>
/// Carries frames through the coordinator between the owner and the replicas that have no connection to it.
/// A replica finds the owner by posting hellos, which only the owner collects.
/// </summary>
internal sealed partial class DatabaseRelay(
    Scheduler scheduler, [ClusterClock] TimeProvider time, SiloJobs jobs, ILogger<DatabaseRelay> log) : IDisposable
{
    private static readonly TimeSpan s_idle = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_attentive = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_idleHellos = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_urgentHellos = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_recent = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_forgottenAfter = TimeSpan.FromMinutes(10);

    private readonly ILogger _log = SafeLogger.Of(log);
    private readonly LastTime _polled = new(time), _greeted = new(time), _wasGreeted = new(time), _served = new(time), _found = new(time);
    private readonly ConditionLog _failures = new(time);
    private readonly Dictionary<string, (Correspondent Correspondent, LastTime Heard)> _senders = [];
    private volatile BookNode? _book;
    private volatile Correspondent? _owner;
    private Mailbox? _mailbox;
    private volatile bool _seeksOwner, _isWaiting;
    private Job? _job;

    public event Action<Correspondent, byte[]>? Received;

    /// <summary>The replica that last claimed the book through the coordinator.</summary>
    public Correspondent? Owner => _owner;

    /// <summary>Whether an owner has responded to one of the last hellos.</summary>
    public bool IsFound => _found.IsWithin(s_recent);

    /// <summary>Whether another replica has recently looked for this one through the coordinator.</summary>
    public bool IsSought => _wasGreeted.IsWithin(s_recent);

    /// <summary>Like <see cref="IsFound"/>, but stays true during a failover that requests can wait for.</summary>
    public bool WasFoundWithin(TimeSpan patience) => IsFound || _found.IsWithin(patience);

    public void Start(BookNode book)
    {
        _mailbox = new Mailbox(book.Stores!.Coordinator, time);
        _job = jobs.NewScope(scheduler, time).Start(
            new("replica-relay") { First = NextRun.WhenWoken, Backoff = new(s_urgentHellos, s_urgentHellos), LogFailure = Fail },
            (_, _) => StepAsync(book), jobs.Ended);
        _book = book;
    }

    public void Stop()
    {
        _book = null;
        _job?.Stop();
    }

    /// <summary>Looks for mail if that is due, without waiting for it.</summary>
    /// <param name="seeksOwner">Whether this replica has no other way to the owner.</param>
    /// <param name="isWaiting">Whether it has requests without a response.</param>
    public void Refresh(bool seeksOwner, bool isWaiting)
    {
        (_seeksOwner, _isWaiting) = (seeksOwner, isWaiting);
        if (_book is not { } book || !(seeksOwner || book.OwnsBook))
            return;
        if (!_job!.IsRunning && !_polled.IsWithin(Interval(seeksOwner, isWaiting)))
            _job.Wake();
    }

    public void Dispose()
    {
        Stop();
        _mailbox?.Dispose();
    }

    private TimeSpan Interval(bool seeksOwner, bool isWaiting) => seeksOwner
        ? isWaiting ? TimeSpan.Zero : IsFound ? s_idle : s_urgentHellos
        : _served.IsWithin(s_idle) ? TimeSpan.Zero : IsSought ? s_attentive : s_idle;

    private async ValueTask<NextRun> StepAsync(BookNode book)
    {
        _polled.Mark();
        await PollAsync(book, _seeksOwner, _isWaiting).ConfigureAwait(false);
        return NextRun.WhenWoken;
    }

    private async Task PollAsync(BookNode book, bool seeksOwner, bool isWaiting)
    {
        var mailbox = _mailbox!;
        if (seeksOwner && !_greeted.IsWithin(isWaiting && !_found.IsWithin(s_urgentHellos) ? s_urgentHellos : s_idleHellos))
        {
            _greeted.Mark();
            await mailbox.PostAsync(Mailbox.Owner, new Parcel(ParcelKind.Hello, mailbox.PublicKey, default)).ConfigureAwait(false);
        }
        await foreach (var bytes in mailbox.CollectAsync(book.OwnsBook).ConfigureAwait(false))
        {
            var parcel = Parcel.Parse(bytes);
            if (Mailbox.AddressOf(parcel.Sender) is var sender && sender != mailbox.Address)
                await TakeAsync(mailbox, sender, parcel).ConfigureAwait(false);
        }
    }

    private async Task TakeAsync(Mailbox mailbox, string sender, Parcel parcel)
    {
        switch (parcel.Kind)
        {
            case ParcelKind.Hello:
                _wasGreeted.Mark();
                await mailbox.PostAsync(sender, new Parcel(ParcelKind.Welcome, mailbox.PublicKey, default)).ConfigureAwait(false);
                break;
            case ParcelKind.Welcome:
                _found.Mark();
                if (_owner?.Address != sender)
                    _owner = new Correspondent(mailbox, parcel.Sender, ParcelKind.Requests, Fail);
                break;
            case ParcelKind.Requests:
                _served.Mark();
                Deliver(SenderOf(mailbox, sender, parcel), parcel);
                break;
            case ParcelKind.Responses when _owner is { } owner && owner.Address == sender:
                Deliver(owner, parcel);
                break;
        }
    }

    private void Deliver(Correspondent from, Parcel parcel) => from.Open(parcel).ForEach(frame => Received?.Invoke(from, frame));

    /// <summary>A new replica usually replaces an old one, so this is when the silent are forgotten.</summary>
    private Correspondent SenderOf(Mailbox mailbox, string address, Parcel parcel)
    {
        if (!_senders.TryGetValue(address, out var sender))
        {
            foreach (var silent in _senders.Where(known => !known.Value.Heard.IsWithin(s_forgottenAfter)).ToList())
                _senders.Remove(silent.Key);
            _senders[address] = sender = (new Correspondent(mailbox, parcel.Sender, ParcelKind.Responses, Fail), new LastTime(time));
        }
        sender.Heard.Mark();
        return sender.Correspondent;
    }

    /// <summary>The book uses the same coordinator, and logs its outages.</summary>
    private void Fail(Exception e)
    {
        if (_book is not null && e is not DaybookException { Code: not (ErrorCode.Corrupted or ErrorCode.NewerFormat) }
            && _failures.Observe(out _))
            LogLost(e.Message);
    }

    [LoggerMessage(1444, LogLevel.Warning, "A message that replicas exchange through the database was dropped: {Reason}")]
    private partial void LogLost(string reason);
}
