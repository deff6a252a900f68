using Daybook.Coordination;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The record that keeps a book's reactions, outlets and timers off for as long as it exists. It is written only while no process
/// runs the book, so a process that does not find it at its start never looks again.</summary>
internal static class SideEffectRecord
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book's separation was interrupted.</exception>
    public static async ValueTask<bool> IsOffAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        await ReadAsync(coordinator, cancellationToken).ConfigureAwait(false) is not null;

    /// <summary>First raises a book below level 0.6.0, because an early release would ignore the record. Can be repeated.</summary>
    public static async ValueTask TurnOffAsync(
        ICoordinator coordinator, BookNaming naming, Version level, CancellationToken cancellationToken)
    {
        var record = await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false);
        var raised = NamingRecord.ToBytes(naming, new StoredLevel(BookMigration.WrittenLevel(level)));
        await BookMigration.NotePendingAsync(coordinator, level, cancellationToken).ConfigureAwait(false);
        await SettledWrite.WriteAsync(coordinator, BookKeys.Naming, raised, record?.Version, cancellationToken).ConfigureAwait(false);
        await WriteAsync(coordinator, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The same for a book that has level 0.6.0 or a later one.</summary>
    public static async ValueTask WriteAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        await BookIdentity.ReadOrCreateAsync(coordinator, BookKeys.SideEffectsOff, """{"format":1}""", cancellationToken)
            .ConfigureAwait(false);

    /// <returns>False if they were on already.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book's separation was interrupted.</exception>
    public static async ValueTask<bool> TurnOnAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        if (await ReadAsync(coordinator, cancellationToken).ConfigureAwait(false) is not { } record)
            return false;
        await coordinator.DeleteAsync(record.Key, record.Version, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private static async ValueTask<CoordinationRecord?> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken)
    {
        var record = await coordinator.ReadAsync(BookKeys.SideEffectsOff, cancellationToken).ConfigureAwait(false);
        return record is null || await coordinator.ReadAsync(BookKeys.Separating, cancellationToken).ConfigureAwait(false) is null
            ? record
            : throw new DaybookException(ErrorCode.InvalidArgument,
                "This copy is being made a separate book, or that was interrupted. Run 'daybook copy separate' again.");
    }
}
