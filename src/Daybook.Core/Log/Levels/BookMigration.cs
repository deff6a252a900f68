using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// The migration of a book below level 0.6.0, the lowest that this release writes. An application migrates a book when it opens it. The
/// tool has no model, so when it must raise a book, it leaves a record that tells the next application to do the rest. A silo leaves the
/// same record until it has loaded the book's plugins.
/// </summary>
internal static class BookMigration
{
    private static readonly CheckRecords s_pending = new(BookKeys.Migration);

    /// <summary>The level at which this release writes a book that has the given one.</summary>
    public static Version WrittenLevel(Version level) => level > BookLevels.V06 ? level : BookLevels.V06;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a process of an earlier release is running.</exception>
    public static async ValueTask RequireStoppedAsync(StoredBook book, CancellationToken cancellationToken)
    {
        if (await book.FindOlderProcessesAsync(BookLevels.Newest, cancellationToken).ConfigureAwait(false) is [_, ..] older)
            throw OlderAreRunning(older, book.Level);
    }

    public static DaybookException OlderAreRunning(IReadOnlyList<string> older, Version level) => new(ErrorCode.InvalidArgument,
        $"The book is at level {level} and must migrate to level {BookLevels.V06}, but an earlier release of Daybook is running on it: " +
        $"{string.Join(", ", older)}. Stop all processes of that release, take a backup, and try again. A process that has crashed " +
        "counts until its leases expire.");

    /// <summary>Notes that data of a level is about to be in a book of at least level 0.6.0. Does nothing from that level on.</summary>
    public static Task NotePendingAsync(ICoordinator coordinator, Version from, CancellationToken cancellationToken) =>
        from >= BookLevels.V06 ? Task.CompletedTask : s_pending.ChangeAsync(
            coordinator, found => found?.Value.ToArray() ?? new PendingMigration(CheckRecords.Format, from).ToBytes(), cancellationToken);

    /// <returns>The level that was noted; null if no migration is pending.</returns>
    public static async ValueTask<Version?> ReadPendingAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        await s_pending.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false) is not { } record ? null
            : CheckRecords.Parse(record, MigrationJson.Default.PendingMigration)?.From ?? BookLevels.V02;

    public static Task CompleteAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        s_pending.ChangeAsync(coordinator, static _ => null, cancellationToken);
}

/// <summary>The record of a book that was raised before its whole model was known.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="From">The level that the book had.</param>
internal sealed record PendingMigration(int Format, Version From) : ICheckRecord
{
    public bool IsWhole() => From is not null;

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, MigrationJson.Default.PendingMigration);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(PendingMigration))]
internal sealed partial class MigrationJson : JsonSerializerContext;
