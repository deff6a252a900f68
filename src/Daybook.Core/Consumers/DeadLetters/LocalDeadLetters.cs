using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Reactions;

/// <summary>The dead letters of a book in a process that has its stores. It lists all, and changes those of its partitions.</summary>
internal sealed class LocalDeadLetters : IDeadLetters
{
    private readonly LetterContext _context;
    private readonly Func<string, IReplayTarget> _targetOf;
    private readonly LetterIntake _intake;
    private readonly ConcurrentDictionary<LetterKey, bool> _busy = new();

    /// <param name="context">The book.</param>
    /// <param name="targetOf">Finds a reaction by its name, or throws.</param>
    public LocalDeadLetters(LetterContext context, Func<string, IReplayTarget> targetOf)
    {
        (_context, _targetOf, Index) = (context, targetOf, new LetterIndex(context));
        (_intake, Parked) = (new LetterIntake(context, Index), new ParkedLetters(context, Index));
    }

    /// <summary>Counts them for statuses and health checks.</summary>
    public LetterIndex Index { get; }

    /// <summary>Those of named subscriptions.</summary>
    public ParkedLetters Parked { get; }

    /// <summary>Stores a letter durably, which must happen before the reaction's progress passes the event. Can be repeated.</summary>
    /// <param name="reaction">The name of the reaction, without its prefix.</param>
    /// <param name="recorded">The event.</param>
    /// <param name="attempts">How many attempts have failed.</param>
    /// <param name="error">What the last one threw.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="PoisonEventException">The reaction has reached its limit of letters, and must park.</exception>
    public ValueTask AddAsync(
        string reaction, RecordedEvent recorded, int attempts, Exception error, CancellationToken cancellationToken) =>
        _intake.AddAsync(reaction, recorded, attempts, error, cancellationToken);

    /// <summary>Marks the letter of an event as replayed, if it has one, because the event came again and was handled.</summary>
    public async ValueTask ResolveAsync(string reaction, RecordedEvent recorded, CancellationToken cancellationToken)
    {
        var key = LetterKey.Of(reaction, recorded.Stream, recorded.Version, _context.Router.Map);
        if (!await Index.IsPendingAsync(key, cancellationToken).ConfigureAwait(false))
            return;
        await UseAsync(key, async letters =>
        {
            if (letters.Find(key) is not { IsPending: true })
                return;
            await letters.MarkReplayedAsync(key, _context.Time.GetUtcNow()).ConfigureAwait(false);
            _context.Logger.LetterReplayed(reaction, recorded.Stream, recorded.Version);
        }, cancellationToken).ConfigureAwait(false);
    }

    public ValueTask<IReadOnlyList<DeadLetter>> ListAsync(string? reaction = null, CancellationToken cancellationToken = default) =>
        _context.Router.Closing.EndsAsync(
            async (name, token) =>
                await (await _context.OpenStoreAsync(token).ConfigureAwait(false)).ReadPendingAsync(name, token).ConfigureAwait(false),
            reaction, cancellationToken);

    public ValueTask<ReplayResult> ReplayAsync(
        string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default) =>
        ActAsync(reaction, stream, version, async (entry, token) => entry switch
        {
            { IsPending: true } => await DeliverAsync(entry.Key, token).ConfigureAwait(false),
            { ReplayedAt: not null } => new ReplayResult(Error: null),
            _ => throw new DaybookException(ErrorCode.InvalidArgument,
                $"Reaction '{reaction}' has no dead letter for version {version} of stream '{stream}'."),
        }, cancellationToken);

    public ValueTask<bool> DropAsync(
        string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default) =>
        ActAsync(reaction, stream, version, async (entry, token) =>
        {
            if (entry is not { IsPending: true })
                return false;
            await NoteSkippedAsync(entry.Key, token).ConfigureAwait(false);
            await UseAsync(entry.Key, letters => letters.DeleteAsync(entry, token), token).ConfigureAwait(false);
            _context.Logger.LetterDropped(reaction, stream, version);
            return true;
        }, cancellationToken);

    /// <summary>Runs an operator's action on the owner of the letter's partition, and no other action on that letter meanwhile.</summary>
    private ValueTask<T> ActAsync<T>(
        string reaction, StreamId stream, StreamVersion version, Func<LetterEntry?, CancellationToken, ValueTask<T>> act,
        CancellationToken cancellationToken) => _context.Router.Closing.EndsAsync(
        async (key, token) =>
        {
            _ = _context.Router.OwnerOf(_context.Router.Map.Of(stream));
            if (!_busy.TryAdd(key, true))
                throw new DaybookException(ErrorCode.Unavailable,
                    $"The dead letter for version {version} of stream '{stream}' is being replayed or dropped; try again.");
            try
            {
                return await act(await FindAsync(key, token).ConfigureAwait(false), token).ConfigureAwait(false);
            }
            finally
            {
                _busy.TryRemove(key, out _);
            }
        },
        LetterKey.Of(reaction, stream, version, _context.Router.Map), cancellationToken);

    /// <summary>Only a reaction can be rewound, so the letters of others are not noted.</summary>
    private async Task NoteSkippedAsync(LetterKey key, CancellationToken cancellationToken)
    {
        var book = await _context.Storage.OpenedAsync(cancellationToken).ConfigureAwait(false);
        var reaction = ProgressRecords.WithPrefix(key.Reaction);
        var partition = key.PartitionIn(_context.Router.Map);
        if (!key.IsOfSubscription && await book.Progress.ReadAsync(reaction, partition, cancellationToken).ConfigureAwait(false) is not null
            && await new LetterStore(book.Coordinator).ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } letter)
            await SkippedEvents.AddAsync(book, key.Reaction, [letter.Id], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A former owner may have stored the letter after the last listing.</summary>
    private async ValueTask<LetterEntry?> FindAsync(LetterKey key, CancellationToken cancellationToken)
    {
        LetterEntry? found = null;
        await UseAsync(key,
            async letters => found = letters.Find(key) ?? (await Index.RecentAsync(cancellationToken).ConfigureAwait(false)).Find(key),
            cancellationToken).ConfigureAwait(false);
        return found;
    }

    private ValueTask UseAsync(LetterKey key, Func<ListedLetters, ValueTask> use, CancellationToken cancellationToken) =>
        Index.UseAsync(key.PartitionIn(_context.Router.Map), use, cancellationToken);

    private async ValueTask<ReplayResult> DeliverAsync(LetterKey key, CancellationToken cancellationToken)
    {
        var target = _targetOf(key.Reaction);
        var store = await _context.OpenStoreAsync(cancellationToken).ConfigureAwait(false);
        return await new LetterReplay(_context, Index, store, key).RunAsync(target, cancellationToken).ConfigureAwait(false);
    }
}
