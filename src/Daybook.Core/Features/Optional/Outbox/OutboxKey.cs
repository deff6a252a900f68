using System.Globalization;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Outboxes;

namespace Daybook.Core.Features;

/// <summary>The parts of <see cref="OutboxRow.Key"/>. The rows of one transaction are a batch.</summary>
internal static class OutboxKey
{
    private const int BatchLength = 32;

    public static string First(DateTimeOffset time, Guid random) => string.Create(CultureInfo.InvariantCulture,
        $"{(time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond:x16}{random.ToString("N").AsSpan(16)}-{1:d9}");

    public static string Next(string key) =>
        string.Create(CultureInfo.InvariantCulture, $"{key.AsSpan(0, StartOf(key))}{BatchOf(key)}-{NumberOf(key) + 1:d9}");

    public static string BatchOf(string key) => key[StartOf(key)..Math.Min(key.Length, StartOf(key) + BatchLength)];

    /// <summary>The address of a row's dead letter. A batch is a stream, so the tool replays its letters in order.</summary>
    public static (StreamId Stream, StreamVersion Version) LetterOf(string key, TenantScope scope) =>
        (scope.Qualify(new StreamId(LetterRecord.OutboxPrefix + BatchOf(key))), new StreamVersion(NumberOf(key)));

    private static int StartOf(string key) => key.IndexOf('.', StringComparison.Ordinal) + 1;

    private static int NumberOf(string key) => StartOf(key) + BatchLength is var hyphen && key.Length > hyphen
        && int.TryParse(key.AsSpan(hyphen + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
        ? number
        : throw new DaybookException(ErrorCode.Corrupted, $"'{key}' is not a key of the outbox. Delete that row.");
}
