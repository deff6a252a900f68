using System.Text;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// How a book in one place follows that in another. Until it is whole, a mark that ends with its id stands in the place of the id, so that
/// it does not open. Then the old one ends first, and the new one begins after that: no moment has two. Where this is interrupted between
/// the steps, <see cref="TryFinishAsync"/> goes on.
/// </summary>
/// <remarks>
/// Other processes may own partitions of the old book, or take them over. So its journals are sealed once this object exists. An owner that
/// finds its journal sealed waits for the lease that is held here. If the old book has not ended by then, the owner writes the record of
/// its id again: the process that was to end it may only be slow, and fails now.
/// </remarks>
internal sealed class BookSuccession : IAsyncDisposable
{
    private const int IdLength = 36;

    private readonly ICoordinator _from;
    private readonly ILease _lease;
    private readonly long _version;

    private BookSuccession(ICoordinator from, ILease lease, long version) => (_from, _lease, _version) = (from, lease, version);

    /// <summary>Prepares the end of a book, before its journals are sealed.</summary>
    /// <param name="from">Its records.</param>
    /// <param name="cancellationToken">Stops waiting for another process that does the same.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: that process has ended the book.</exception>
    public static async ValueTask<BookSuccession> PrepareAsync(ICoordinator from, CancellationToken cancellationToken)
    {
        var lease = await from.AcquireAsync(BookKeys.SuccessionLease, cancellationToken).ConfigureAwait(false);
        try
        {
            return new BookSuccession(from, lease, (await ReadHereAsync(from, cancellationToken).ConfigureAwait(false)).Version);
        }
        catch
        {
            await lease.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Decides for an owner whose journal is sealed: waits until the book has ended, or keeps it from that.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it has ended.</exception>
    public static async ValueTask SettleAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var lease = await coordinator.AcquireAsync(BookKeys.SuccessionLease, cancellationToken).ConfigureAwait(false);
        await using var releasing = lease.ConfigureAwait(false);
        var id = await ReadHereAsync(coordinator, cancellationToken).ConfigureAwait(false);
        LeaseCheck.ThrowIfInvalid(lease); // the write would fail the next holder's succession
        await coordinator.UpdateAsync(BookKeys.Id, id.Value, id.Version, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="LeaseCheck.ThrowIfInvalid"/>
    public void ThrowIfLeaseInvalid() => LeaseCheck.ThrowIfInvalid(_lease);

    /// <summary>Ends the old book and begins the new one.</summary>
    /// <param name="to">The records of the new one.</param>
    /// <param name="book">Its id.</param>
    /// <param name="mark">The version of its mark.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: an owner has gone on with the old book.</exception>
    public async ValueTask RunAsync(ICoordinator to, Guid book, long mark)
    {
        try
        {
            await SettledWrite.WriteAsync(_from, BookKeys.Id, Encoding.ASCII.GetBytes(BookIdentity.PromotedTo(book)), _version,
                CancellationToken.None).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
        {
            throw new DaybookException(ErrorCode.NotOwner,
                "The book stays where it was: this process lost contact with its coordinator, and another process has taken over the " +
                "book. Try again.", e);
        }
        await BeginAsync(to, book, mark, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Ends a succession that was interrupted when the old book had been left already.</summary>
    /// <param name="from">The records of the old book.</param>
    /// <param name="to">Those of the new one.</param>
    /// <param name="cancellationToken">Stops it; call it again.</param>
    /// <returns>False when there is none.</returns>
    public static async ValueTask<bool> TryFinishAsync(ICoordinator from, ICoordinator to, CancellationToken cancellationToken)
    {
        if (await from.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is not { } left
            || await to.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is not { } made
            || Text(made) is not { Length: > IdLength } mark || mark.StartsWith(BookIdentity.Promoted, StringComparison.Ordinal)
            || !Guid.TryParseExact(mark[^IdLength..], "D", out var id)
            || !Text(left).StartsWith(BookIdentity.PromotedTo(id), StringComparison.Ordinal))
            return false;
        await BeginAsync(to, id, made.Version, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Reads the id of a book that has not ended.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it has.</exception>
    public static async ValueTask<CoordinationRecord> ReadHereAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var id = await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false)
            ?? throw new DaybookException(ErrorCode.Corrupted,
                $"The coordination record '{BookKeys.Id}' is gone. Run 'daybook doctor'.");
        BookIdentity.ExpectHere(Text(id));
        return id;
    }

    /// <summary>Lets owners of the old book go on, if it has not ended.</summary>
    public ValueTask DisposeAsync() => _lease.DisposeAsync();

    private static async ValueTask BeginAsync(ICoordinator to, Guid book, long mark, CancellationToken cancellationToken) =>
        await SettledWrite.WriteAsync(to, BookKeys.Id, Encoding.ASCII.GetBytes(book.ToString("D")), mark,
            cancellationToken).ConfigureAwait(false);

    private static string Text(CoordinationRecord record) => Encoding.ASCII.GetString(record.Value.Span);
}
