using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Core.Features;

internal enum RowState
{
    /// <summary>It was not sent, because a row ahead of it failed or its tenant was suspended.</summary>
    Skipped,

    /// <summary>It must be sent again, and holds back its lanes.</summary>
    Failed,

    /// <summary>Its rejection is recorded, so it holds back nothing. It stays until there is room for its dead letter.</summary>
    Parked,

    /// <summary>It can be deleted.</summary>
    Finished,
}

internal readonly record struct RowResult(RowState State, string? Error = null);

/// <summary>One attempt to give a row its outcome, and its dead letter if it needs one.</summary>
internal sealed class RowDelivery(Book book, string outbox, string key, OutboxEntry entry)
{
    /// <summary>During a rolling deploy, a newer process may queue a command that this one cannot read.</summary>
    private static readonly TimeSpan s_deploy = TimeSpan.FromMinutes(10);

    private LetterAddress Address => OutboxLetters.AddressOf(key, entry, book.Client.Partitions.Map);

    /// <exception cref="Exception">The row must be sent again.</exception>
    public async Task<RowResult> RunAsync(HashSet<LetterKey> letters, CancellationToken cancellationToken)
    {
        var (client, address) = (book.Client, Address);
        if (client.Models.Tenants.IsSuspended(entry.ScopeName()))
            return new(RowState.Skipped);
        if (letters.Count == 0
            || !letters.Contains(LetterKey.Of(OutboxLetters.Reaction, address.Stream, address.Version, client.Partitions.Map)))
        {
            var letter = await new OutboxSender(client).SendAsync(entry, new(entry.Id), cancellationToken).ConfigureAwait(false);
            if (letter is null || await NeedsNoLetterAsync(letter, cancellationToken).ConfigureAwait(false))
                return new(RowState.Finished);
            if (!await TryAddLetterAsync(letter, cancellationToken).ConfigureAwait(false))
                return await ParkAsync(letter, cancellationToken).ConfigureAwait(false);
        }
        if (await CloseIdAsync(null, cancellationToken).ConfigureAwait(false))
            await client.Partitions.QueryAsync(new DropLetterQuery(address), cancellationToken).ConfigureAwait(false);
        return new(RowState.Finished);
    }

    /// <summary>A behavior's rejection is recorded before the application acts on it, so that no later attempt is accepted.</summary>
    private async ValueTask<bool> NeedsNoLetterAsync(OutboxLetter letter, CancellationToken cancellationToken)
    {
        if (letter.Entry.Rejection is not { } reason)
            return false;
        if (reason == CloseIdQuery.Reason)
            return await OutboxTargets.ReplayedAsync(book.Client, entry, cancellationToken).ConfigureAwait(false) is not null;
        return book.Features.Services.Find<RejectionHandlers>() is { } handlers && handlers.Concern(book.Model, entry, reason)
            && (await CloseIdAsync(reason, cancellationToken).ConfigureAwait(false)
                || await handlers.HandleAsync(book, entry, letter.Outcome!, cancellationToken).ConfigureAwait(false));
    }

    private async ValueTask<bool> TryAddLetterAsync(OutboxLetter letter, CancellationToken cancellationToken)
    {
        if (letter.Entry.Failure is { } code && (book.Time.GetUtcNow() - entry.At).Duration() < s_deploy
            && (code == ErrorCode.UnknownType
                || await OutboxTargets.OfAsync(book.Client, entry, cancellationToken).ConfigureAwait(false) is null))
            throw new DaybookException(code, letter.Error);
        var request = new AddLetterQuery(outbox, Address, letter);
        return await book.Client.Partitions.QueryAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Only a letter can keep the error of a failure, so a failed command stays undecided.</summary>
    private async ValueTask<RowResult> ParkAsync(OutboxLetter letter, CancellationToken cancellationToken)
    {
        var error = $"{letter.Error} There is no room for another dead letter: replay or drop some, or raise " +
            $"{nameof(ProjectionOptions)}.{nameof(ProjectionOptions.MaxDeadLetters)}.";
        if (letter.Entry.Rejection is not { } reason)
            throw new DaybookException(ErrorCode.TooLarge, error);
        return await CloseIdAsync(reason, cancellationToken).ConfigureAwait(false) ? new(RowState.Finished) : new(RowState.Parked,
            $"The row '{key}' stays. {error} If this is routine, call {nameof(OutboxRejectionExtensions.ExpectOutboxRejections)}.");
    }

    /// <returns>True if another relay had the command accepted meanwhile.</returns>
    private async ValueTask<bool> CloseIdAsync(string? reason, CancellationToken cancellationToken)
    {
        var partitions = book.Client.Partitions;
        var stream = (await OutboxTargets.OfAsync(book.Client, entry, cancellationToken).ConfigureAwait(false))?[0] ?? entry.Stream;
        var request = new CloseIdQuery(
            partitions.Map.Of(new StreamId(stream)), entry with { Stream = stream, Body = "{}"u8.ToArray(), Rejection = reason });
        return await partitions.QueryAsync(request, cancellationToken).ConfigureAwait(false);
    }
}
