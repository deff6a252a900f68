using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// Copies a book into a new one with another partition map. The book keeps serving while its records are copied; only the last
/// of them wait until its partitions have stopped. If anything fails before the very end, the book opens in its old stores again.
/// </summary>
/// <param name="options">The options of the new book, validated.</param>
/// <param name="scheduler">Creates its id, and runs the pauses.</param>
/// <param name="stop">Stops the partitions that this process owns, and returns the checkpoints of reactions in the sink.</param>
/// <param name="progress">Receives how many records were copied, and how many there are.</param>
internal sealed class BookRepartition(
    DaybookOptions options, Scheduler scheduler, Func<Task<IReadOnlyList<ReactionProgress>>> stop, Action<long, long> progress)
{
    private const int Attempts = 3;

    /// <summary>Copies what is stored outside the book. It runs when the journals are sealed, before the old book ends.</summary>
    public required Func<Task> Finish { private get; init; }

    /// <summary>Reaches the owners of the running book; null in the tool.</summary>
    public BoundSource? Owners { private get; set; }

    /// <summary>Returns the checkpoints of reactions in the sink, while the book runs.</summary>
    public Func<Task<IReadOnlyList<ReactionProgress>>>? InSink { private get; set; }

    /// <inheritdoc cref="ConsumerCheck.IsOpenHere"/>
    public bool IsOpenHere { private get; init; }

    /// <summary>Copies the book, or completes a re-partitioning that was interrupted at its last step.</summary>
    /// <param name="from">The book.</param>
    /// <param name="openTarget">Opens the stores of the new book; they are closed again at the end.</param>
    /// <param name="cancellationToken">Stops it; the book stays where it is.</param>
    public async ValueTask RunAsync(
        StoredBook from, Func<CancellationToken, ValueTask<StoredBook>> openTarget, CancellationToken cancellationToken)
    {
        var before = await from.ReadMapAsync(cancellationToken).ConfigureAwait(false);
        var maps = new MapChange(before, new PartitionMap(options.Partitions, options.Placement ?? before.Rule));
        maps.Check();
        var hasEnded = await from.ReadIdAsync(cancellationToken).ConfigureAwait(false) is null; // then only the last step is left
        if (!options.AllowsUnmatchedPlacement && !hasEnded)
            await new PlacementCheck(before.Rule, maps.After.Rule).RunAsync(from, before.Count, scheduler, cancellationToken)
                .ConfigureAwait(false);
        var consumers = new ConsumerCheck(from, before.Count, scheduler, InSink)
        {
            AllowsRepeats = options.AllowsRepeatedEvents,
            IsOpenHere = IsOpenHere,
        };
        if (!hasEnded)
            await consumers.RunAsync(cancellationToken).ConfigureAwait(false);
        var to = await openTarget(cancellationToken).ConfigureAwait(false);
        await using var closing = to.ConfigureAwait(false);
        if (await from.ResumeMoveAsync(to, scheduler, cancellationToken).ConfigureAwait(false) is not { } book)
            return;
        for (var number = 1; ; number++)
        {
            var attempt = new RepartitionAttempt(book, maps, to, options, scheduler, progress)
            {
                Finish = Finish, Owners = Owners, Consumers = consumers,
            };
            try
            {
                await attempt.RunAsync(stop, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (DaybookException e)
                when ((e.Code == ErrorCode.Truncated || attempt.HasMissedCommand) && !attempt.HasStoppedBook && number < Attempts)
            {
                // The copy lacks records that are gone or came late. Start again from where the journals begin.
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }
}
