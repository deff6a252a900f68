using System.Text;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>What a location holds before its book is deleted.</summary>
/// <param name="Identity">The record <see cref="BookKeys.Id"/>.</param>
/// <param name="Id">The book's own id, even if it has ended.</param>
/// <param name="State"><c>current</c>, <c>ended</c>, <c>incomplete</c> or <c>deleted</c>.</param>
/// <param name="Ledgers">Its ledgers.</param>
internal sealed record DeletionSurvey(CoordinationRecord Identity, Guid Id, string State, LedgerInventory Ledgers)
{
    public const string Current = "current", Ended = "ended", Incomplete = "incomplete", Deleted = "deleted";

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is the target of an unfinished move.</exception>
    public static DeletionSurvey Of(CoordinationRecord identity, LedgerInventory ledgers)
    {
        var text = Encoding.ASCII.GetString(identity.Value.Span);
        if (Guid.TryParseExact(text, "D", out var id))
            return new(identity, id, Current, ledgers);
        if (BookIdentity.DeletedIn(text) is { } deleted)
            return new(identity, deleted, Deleted, ledgers);
        if (BookIdentity.HasEnded(text))
            return new(identity, ledgers.LastId, Ended, ledgers);
        if (text.Split(NewBook.RestoreMarker) is ["", var restored] && Guid.TryParseExact(restored, "D", out id))
            return new(identity, id, Incomplete, ledgers);

        // The source may have ended, or be about to. Nothing at this location can tell.
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"This location holds '{text}', and may be the only one where the book can continue. Nothing was deleted. Finish the move " +
            "first: run 'daybook promote' or 'daybook repartition' again with the same locations.");
    }

    public byte[] Tombstone() => Encoding.ASCII.GetBytes(BookIdentity.Tombstone(Encoding.ASCII.GetString(Identity.Value.Span), Id));
}
