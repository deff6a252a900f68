using System.Globalization;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Outboxes;

/// <summary>The parts of <see cref="OutboxRow.Key"/>. The rows of one transaction are a batch.</summary>
internal static class OutboxKey
{
    private const int BatchLength = 32;

    public static string First(DateTimeOffset time, Guid random) => string.Create(CultureInfo.InvariantCulture,
        $"{(time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond:x16}{random.ToString("N").AsSpan(16)}-{1:d9}");

    public static string Next(string key) => string.Create(CultureInfo.InvariantCulture, $"{BatchOf(key)}-{NumberOf(key) + 1:d9}");

    /// <summary>It sorts before all keys of the batch.</summary>
    public static string BatchOf(string key) => key[..Math.Min(key.Length, BatchLength)];

    /// <summary>Sorts after all keys of a batch, and before those of the next.</summary>
    public static string After(string batch) => batch + "-999999999";

    /// <summary>The address of a row's dead letter. A batch is a stream, so the tool replays its letters in order.</summary>
    public static (StreamId Stream, StreamVersion Version) LetterOf(string key, TenantScope scope) =>
        (scope.Qualify(new StreamId(LetterRecord.OutboxPrefix + BatchOf(key))), new StreamVersion(NumberOf(key)));

    private static int NumberOf(string key) => key.Length > BatchLength
        && int.TryParse(key.AsSpan(BatchLength + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
        ? number
        : throw new DaybookException(ErrorCode.Corrupted, $"'{key}' is not a key of the outbox. Delete that row.");
}
