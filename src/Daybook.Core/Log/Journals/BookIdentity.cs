using System.Text;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// What makes a book this book: an id that the coordinator keeps from the first opening on. Ledgers and read models carry it, so that those
/// of another book, or of an earlier one in the same place, are recognised.
/// </summary>
internal static class BookIdentity
{
    /// <summary>Stands in the place of the id of a book that goes on elsewhere.</summary>
    internal const string Promoted = "promoted";

    /// <summary>Part of the marker that a copy has in place of its id until it is complete.</summary>
    internal const string UnfinishedInfix = " that has not ended, ";

    private const string DeletedInfix = "; deleted ";

    /// <summary>The same, with the id that it has there.</summary>
    internal static string PromotedTo(Guid book) => $"{Promoted} {book:D}";

    /// <summary>Replaces the record of a deleted book. It begins like that of an ended book, which earlier releases refuse too, and keeps
    /// the successor's id, so that an interrupted move can still be finished.</summary>
    internal static string Tombstone(string record, Guid book) => $"{(HasEnded(record) ? record : Promoted)}{DeletedInfix}{book:D}";

    /// <summary>The id in a <see cref="Tombstone"/>; null for any other record.</summary>
    internal static Guid? DeletedIn(string record) =>
        record.Split(DeletedInfix) is [_, var text] && Guid.TryParseExact(text, "D", out var id) ? id : null;

    internal static bool HasEnded(string record) => record.StartsWith(Promoted, StringComparison.Ordinal);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the record is a <see cref="Tombstone"/>.</exception>
    internal static void ExpectNotDeleted(string record)
    {
        if (DeletedIn(record) is { } id)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The book {id} at this location was deleted with 'daybook delete'. Use the location of the book that replaced it, or " +
                "a new folder, schema or root.");
    }

    /// <summary>Reads the book's id, or gives the book one.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/> when the book goes on elsewhere;
    /// <see cref="ErrorCode.Corrupted"/> when the record holds something else.</exception>
    public static async ValueTask<Guid> EstablishAsync(ICoordinator coordinator, Random random, CancellationToken cancellationToken)
    {
        var bytes = new byte[16];
        random.NextBytes(bytes);
        var record = await ReadOrCreateAsync(coordinator, BookKeys.Id, new Guid(bytes).ToString("D"), cancellationToken)
            .ConfigureAwait(false);
        return Parse(record);
    }

    /// <summary>Rejects a book that goes on elsewhere, and the unfinished result of a restore or a move. It writes nothing.</summary>
    /// <inheritdoc cref="EstablishAsync" path="/exception"/>
    public static async ValueTask ExpectUsableAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        if (await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is { } record)
            Parse(Encoding.ASCII.GetString(record.Value.Span));
    }

    private static Guid Parse(string record)
    {
        ExpectHere(record);
        if (record.Split(UnfinishedInfix) is [var copy, _])
            throw new DaybookException(ErrorCode.Corrupted,
                $"This location holds {copy}{UnfinishedInfix}so it is not a book yet. Wait if that command is still running. Otherwise " +
                "run it again, and give it an empty location if it refuses this one.");
        return Guid.TryParseExact(record, "D", out var id)
            ? id
            : throw new DaybookException(ErrorCode.Corrupted,
                $"The coordination record '{BookKeys.Id}' contains '{record}', which is not a valid book id.");
    }

    /// <summary>Refuses a book that goes on elsewhere.</summary>
    /// <param name="record">What the record holds.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>.</exception>
    public static void ExpectHere(string record)
    {
        ExpectNotDeleted(record);
        if (HasEnded(record))
            throw new DaybookException(ErrorCode.InvalidArgument,
                "This book was promoted to other stores and goes on there. Open it with those stores. If it does not open there, the " +
                "move was interrupted: run 'daybook promote' or 'daybook repartition' again with the same locations. Once it opens " +
                "there, what is left here can be deleted with 'daybook delete'.");
    }

    /// <summary>Rejects a book that was promoted to other stores. It writes nothing.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>.</exception>
    public static async ValueTask ExpectHereAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        if (await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is { } record)
            ExpectHere(Encoding.ASCII.GetString(record.Value.Span));
    }

    /// <summary>Reads a record that never changes once it is there, or creates it; of several that create it, one wins.</summary>
    /// <returns>What the record holds now.</returns>
    public static async ValueTask<string> ReadOrCreateAsync(
        ICoordinator coordinator, string key, string wanted, CancellationToken cancellationToken)
    {
        var record = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false)
            ?? await CreateAsync(coordinator, key, Encoding.ASCII.GetBytes(wanted), cancellationToken).ConfigureAwait(false);
        return Encoding.ASCII.GetString(record.Value.Span);
    }

    private static async ValueTask<CoordinationRecord> CreateAsync(
        ICoordinator coordinator, string key, byte[] value, CancellationToken cancellationToken)
    {
        try
        {
            return await coordinator.CreateAsync(key, value, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e is InDoubtException || e.Code == ErrorCode.VersionMismatch)
        {
            if (await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } there)
                return there;
            throw;
        }
    }
}
