using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Diagnostics;
using Daybook.Reactions;
using Daybook.Scheduling;
using Daybook.Subjects;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// The storage of a book that is running in this process, for a backup or a move to other stores. Once a move has stopped the partitions,
/// disposing of this closes the book, however the move ends.
/// </summary>
internal sealed partial class HostedStorage : IAsyncDisposable
{
    private static readonly TimeSpan s_sinkPatience = TimeSpan.FromSeconds(5);

    private readonly Book _book;
    private bool _isStopped;

    private HostedStorage(Book book, StoredBook storage) => (_book, Storage) = (book, storage);

    public StoredBook Storage { get; }

    public RunningRegistry Consumers => _book.Engine.Consumers;

    public CurrentLevel Level => _book.Level;

    public Scheduler Scheduler => _book.Scheduler;

    public TimeProvider Time => _book.Time;

    /// <summary>The key store that came with the storage; null if there is none, or the application has chosen its own.</summary>
    public ISubjectKeyStore? DefaultKeys => _book.Client.Models.First.Codec.Personal.Keys is { IsDefault: true } keys ? keys.Store : null;

    /// <summary>Waits until the stores are open.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the process is a client of silos.</exception>
    public static async ValueTask<HostedStorage> OfAsync(IDaybook book, CancellationToken cancellationToken)
    {
        TenantBook.RequireWhole(book);
        var local = IBookHost.Of(book)?.Local ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "This process has no access to the ledgers of the book. Make the call in a process that opens the book, such as a silo.");
        return new HostedStorage(local, await local.Storage.OpenedAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Logs how many entries an operation has read.</summary>
    public ProgressMeter NewMeter(string operation) => _book.Checked.NewMeter(operation, "entries");

    /// <summary>Takes a backup's buffers from the memory budget, until the result is disposed.</summary>
    public IDisposable TakeBackupMemory(long bytes) => _book.Engine.Plan.Account.Holder("backups").Take(bytes, bytes);

    /// <summary>Logs damage that a backup has met.</summary>
    public void WarnOfDamage(string finding) => LogLeftOut(_book.Checked.Logger, finding);

    /// <summary>The end of a journal that this process writes; null for others.</summary>
    public JournalOffset? HeadOf(PartitionId partition) => _book.HeadOf(partition);

    /// <summary>Lets a repartitioning ask how far it may copy, and how far the reactions are.</summary>
    public void Connect(BookRepartition repartition)
    {
        repartition.Owners = _book.Client.Transactions.Source().BoundAsync;
        repartition.InSink = async () =>
        {
            await RecordProgressAsync(CancellationToken.None).ConfigureAwait(false);
            return await TryReactionsAsync(CancellationToken.None).ConfigureAwait(false);
        };
    }

    /// <summary>Has all partitions write what their next owners need, while they still serve.</summary>
    public Task PrepareAsync() => EachAsync(_book.Node.PrepareToStopAsync);

    /// <summary>Ends the ownership of all partitions that this process has.</summary>
    public async Task StopAsync()
    {
        _isStopped = true;
        await _book.Features.DisposeAsync().ConfigureAwait(false); // their jobs would continue to replace ledgers
        await EachAsync(partition => new(_book.Node.SettleAsync(partition))).ConfigureAwait(false);
        await EachAsync(_book.Node.StopAsync).ConfigureAwait(false);
        await RecordProgressAsync(CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Writes the progress of the reactions that run in this process into the book.</summary>
    public Task RecordProgressAsync(CancellationToken cancellationToken) => _book.Running.Progress.FlushAsync(cancellationToken);

    /// <summary>Starts the reactions, outlets and timers here now, and in other processes when they notice.</summary>
    public async Task TurnOnSideEffectsAsync(CancellationToken cancellationToken)
    {
        await Storage.TurnOnSideEffectsAsync(cancellationToken).ConfigureAwait(false);
        _book.Running.Progress.Switch.NoteTurnedOn();
    }

    /// <summary>The checkpoints of reactions in a shared sink. Those of other processes are a few seconds ahead of the book.</summary>
    public async Task<IReadOnlyList<ReactionProgress>> ReactionsAsync() =>
        _book.ReadModels.Reactions.Count > 0 && _book.ReadModels.Opened().Sink is ICheckpointSink shared
            ? await shared.ReadProgressAsync().ConfigureAwait(false)
            : [];

    /// <summary>The same for a backup, which a sink that is down must not prevent.</summary>
    public async Task<IReadOnlyList<ReactionProgress>> TryReactionsAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await ReactionsAsync().WaitAsync(s_sinkPatience, Time, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is DaybookException or TimeoutException)
        {
            return [];
        }
    }

    public ValueTask DisposeAsync() => _isStopped ? _book.DisposeAsync() : default;

    private Task EachAsync(Func<PartitionId, ValueTask> act) =>
        Task.WhenAll(_book.Partitions.Select(partition => act(partition.Partition).AsTask()));

    [LoggerMessage(1902, LogLevel.Warning, "The backup leaves out a ledger that it does not need: {Finding}")]
    private static partial void LogLeftOut(ILogger logger, string finding);
}
