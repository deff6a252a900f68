using System.Collections.Concurrent;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Jobs;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>The outboxes of a running book. The owner of one partition relays all of them.</summary>
internal sealed class BookOutboxes(Book book, Dictionary<string, IOutboxTable> tables) : IPendingCommands
{
    private const string Relaying = "The process that owns the book's partitions";

    private static readonly TimeSpan s_recordPause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, OutboxRelay> _relays = new();
    private volatile bool _isRecorded;

    /// <summary>The partition whose owner runs the relays.</summary>
    public static PartitionId Lead => new(0);

    public Dictionary<string, IOutboxTable> Tables => tables;

    public OutboxLetters Letters { get; } = new(book);

    public OutboxBooks Books { get; } = new(book);

    public StandbyOutcomes Standby { get; } = new(book);

    public static BookOutboxes? Find(LocalPartitionClient owner, string name) =>
        owner.Features.Find<BookOutboxes>() is { } found && found.Tables.ContainsKey(name) ? found : null;

    public static BookOutboxes At(LocalPartitionClient owner, string name, ErrorCode ifMissing = ErrorCode.InvalidArgument) =>
        Find(owner, name) ?? throw OutboxTables.Missing(name, Relaying, ifMissing);

    /// <summary>Records the outboxes in the book as soon as its store is open, even if this process owns nothing.</summary>
    public void StartRecording(JobSupervisor jobs) => jobs.Start(
        new("outbox-record") { Time = book.Scheduler.RunningClock(book.Time), First = NextRun.After(s_recordPause) },
        async (_, stop) => await TryRecordAsync(stop).ConfigureAwait(false) ? NextRun.Done : NextRun.After(s_recordPause));

    /// <summary>Describes each outbox that the book has recorded and this process lacks.</summary>
    public async ValueTask<List<string>> DescribeMissingAsync(CancellationToken cancellationToken)
    {
        var recorded = await RecordedNames.OfOutboxes(book).ReadAsync(cancellationToken).ConfigureAwait(false);
        return [.. recorded.Except(tables.Keys).Select(name =>
            $"The outbox '{name}' cannot be searched, because the owner of partition {Lead} runs without it. Add it to every process. " +
            $"If its table is gone, call book.Admin.{nameof(OutboxAdminExtensions.RetireOutboxAsync)}.")];
    }

    public void Start(PartitionOwner owner)
    {
        if (owner.Id != Lead)
            return;
        foreach (var (name, table) in tables)
        {
            var relay = _relays[name] = new OutboxRelay(book, name, table, Books, owner.Ended);
            relay.Wake();
        }
    }

    /// <returns>Null if it does not run in this process.</returns>
    public OutboxRelay? FindRelay(string name) => _relays.GetValueOrDefault(name) is { HasEnded: false } relay ? relay : null;

    public OutboxRelay RelayOf(string name) =>
        FindRelay(name) ?? throw new DaybookException(ErrorCode.NotOwner, $"This process does not relay the outbox '{name}' now.");

    public async ValueTask<string?> DescribeAsync(PartitionId partition, CancellationToken cancellationToken)
    {
        foreach (var (name, _) in partition == Lead ? tables : [])
        {
            if (await PendingRows.ExistAsync(book.Client, RelayOf(name), cancellationToken).ConfigureAwait(false))
                return $"Commands wait in the outbox '{name}'.";
        }
        return null;
    }

    /// <inheritdoc cref="OutboxBodies.SealAsync"/>
    public async ValueTask<OutboxEntry?> SealAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            await TryRecordAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (TransientErrors.Is(e))
        {
            // The job records it once the store is back.
        }
        return await OutboxBodies.SealAsync(book.Client, entry, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<bool> TryRecordAsync(CancellationToken cancellationToken)
    {
        await Books.RecordAsync(cancellationToken).ConfigureAwait(false);
        if (_isRecorded || book.Storage.Value is null)
            return _isRecorded;
        await RecordedNames.OfOutboxes(book).AddAsync(tables.Keys, cancellationToken).ConfigureAwait(false);
        return _isRecorded = true;
    }
}
