using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>A book's level as it is stored.</summary>
/// <param name="Level">The level.</param>
/// <param name="Raising">The level of a finalization in progress; null if there is none. Processes that do not support it cannot
/// start.</param>
internal sealed record StoredLevel(Version Level, Version? Raising = null)
{
    public static StoredLevel Oldest { get; } = new(BookLevels.V02);

    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>: this release is too old for the book.</exception>
    public static async ValueTask<StoredLevel> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false) is { } record
            ? NamingRecord.Parse(record.Value.Span).Level
            : Oldest;
}
