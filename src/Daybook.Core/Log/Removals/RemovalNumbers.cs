using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>
/// Numbers the removals whose journals are rewritten. A read model stores the last number that it has followed, so it notices a removal
/// that it has missed. Layout in docs/internals/journal-format.md.
/// </summary>
/// <param name="Last">The number of the last removal; 0 if there was none.</param>
/// <param name="Changed">For each kind of events, the number of the last removal that may have changed some.</param>
/// <param name="Orders">The tokens of the last orders that have a number, so that each process does not give them another.</param>
internal sealed record RemovalNumbers(long Last, IReadOnlyDictionary<string, long> Changed, IReadOnlyList<Guid> Orders)
{
    public const int NewestFormat = 1;

    public const int MostOrders = 512;

    public const string Key = $"{BookKeys.Features}/removal-numbers";

    private static readonly CheckRecords s_record = new(Key);

    public static RemovalNumbers None { get; } = new(0, new Dictionary<string, long>(), []);

    public int Format { get; set; } = NewestFormat;

    public static async ValueTask<RemovalNumbers> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        Parse(await s_record.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false));

    /// <summary>Changes the stored record by compare-and-set.</summary>
    public static async ValueTask<RemovalNumbers> ChangeAsync(
        ICoordinator coordinator, Func<RemovalNumbers, RemovalNumbers> change, CancellationToken cancellationToken)
    {
        var changed = None;
        await s_record.ChangeAsync(coordinator, record => (changed = change(Parse(record))).ToBytes(), cancellationToken)
            .ConfigureAwait(false);
        return changed;
    }

    /// <summary>Gives one new number to the orders that have none. It is at least the time, so that it also exceeds what read models have
    /// stored if the record was put back to an earlier state.</summary>
    public RemovalNumbers With(IEnumerable<(Guid Token, string[] Changes)> orders, DateTimeOffset now)
    {
        var added = orders.Where(order => !Orders.Contains(order.Token)).ToList();
        if (added.Count == 0)
            return this;
        var number = Math.Max(Last + 1, now.ToUnixTimeMilliseconds());
        var changed = new Dictionary<string, long>(Changed);
        foreach (var change in added.SelectMany(order => order.Changes))
            changed[change] = number;
        return new(number, changed, [.. Orders.Concat(added.Select(order => order.Token)).TakeLast(MostOrders)]);
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, RemovalNumbersJson.Default.RemovalNumbers);

    public static RemovalNumbers Parse(CoordinationRecord? record) => record is null ? None
        : VersionedRecord.Parse(record.Key, record.Value.Span, NewestFormat, RemovalNumbersJson.Default.RemovalNumbers)
            ?? throw VersionedRecord.Damaged(record.Key, "It is empty.");
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(RemovalNumbers))]
internal sealed partial class RemovalNumbersJson : JsonSerializerContext;
