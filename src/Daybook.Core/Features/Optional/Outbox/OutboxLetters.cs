using System.Text;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>Keeps the commands that were not accepted among the book's dead letters, and replays them.</summary>
internal sealed class OutboxLetters(Book book) : ILetterSource
{
    public const string Reaction = "outbox";

    public string Name => Reaction;

    public static LetterAddress AddressOf(string key, OutboxEntry entry, PartitionMap map)
    {
        var (stream, version) = OutboxKey.LetterOf(key, entry.Scope());
        return new(map.Of(stream), Reaction, stream, version);
    }

    public static OutboxEntry EntryOf(RecordedEvent letter) => OutboxEntry.Parse(Encoding.UTF8.GetString(letter.Data.Span));

    /// <summary>The finding for the health check; null if no letter waits in the partitions of this process.</summary>
    public string? Describe() =>
        book.LocalLetters.Index.CountOwned(Reaction) is var count and > 0 ? $"has {count} dead letters to replay or drop" : null;

    /// <returns>False if the limit of letters is reached.</returns>
    public async ValueTask<bool> TryAddAsync(LetterAddress address, OutboxLetter letter, CancellationToken cancellationToken)
    {
        _ = book.OwnerOf(address.Partition);
        var entry = letter.Entry;
        var recorded = new RecordedEvent(address.Stream, address.Version, new Position(address.Partition, default), entry.Type,
            Encoding.UTF8.GetBytes(entry.ToJson()), new() { CommandId = new(entry.Id), Time = entry.At, Tenant = entry.Tenant });
        try
        {
            await book.LocalLetters.AddAsync(Reaction, recorded, 1, ErrorOf(letter), cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (PoisonEventException)
        {
            return false;
        }
    }

    public async ValueTask<OutboxLetter?> FindAsync(LetterAddress address, CancellationToken cancellationToken)
    {
        if (book.Client.Models.Tenants.IsDeleted(address.Stream))
            throw ClosedTenants.Deleted();
        var store = new LetterStore(book.Storage.Value!.Coordinator);
        var key = LetterKey.Of(Reaction, address.Stream, address.Version, book.Client.Partitions.Map);
        return await store.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } letter
            ? new(EntryOf(await store.ReadEventAsync(key, letter, cancellationToken).ConfigureAwait(false)), letter.Error)
            : null;
    }

    public async ValueTask<Exception?> DeliverAsync(
        RecordedEvent recorded, int attempt, LeaseGuard checkLease, CancellationToken cancellationToken)
    {
        var entry = EntryOf(recorded);
        if (book.Client.Models.Tenants.IsSuspended(entry.Scope().Tenant))
            return new DaybookException(ErrorCode.TenantSuspended, "The tenant is suspended. Resume it, then replay the letter.");
        await checkLease(cancellationToken).ConfigureAwait(false);
        try
        {
            var (id, _) = await OutboxTargets.LastAttemptAsync(book.Client, entry, cancellationToken).ConfigureAwait(false);
            var letter = await new OutboxSender(book.Client).SendAsync(entry, id, cancellationToken).ConfigureAwait(false);
            return letter is null ? null : ErrorOf(letter);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return new DaybookException(ErrorCode.Unavailable,
                await new OutboxSender(book.Client).WithoutPersonalDataAsync(entry, e, cancellationToken).ConfigureAwait(false));
        }
    }

    private static DaybookException ErrorOf(OutboxLetter letter) => new(ErrorCode.HandlerFailed, letter.Error);
}
