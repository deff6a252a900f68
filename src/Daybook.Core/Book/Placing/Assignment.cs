using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook;

/// <summary>Which silo should have which partition. The stored form is in docs/internals/journal-format.md.</summary>
/// <param name="Silos">The addresses of the silos.</param>
/// <param name="Leads">The <see cref="BuildLeads"/> that it allows for, in ascending order.</param>
/// <param name="Places">For each partition, the index of its silo.</param>
internal sealed record Assignment(string[] Silos, int[] Leads, int[] Places)
{
    /// <summary>Rises with each write, so that a silo can tell that another has read a later record. 0 if not stored.</summary>
    [JsonPropertyOrder(-1)]
    public long Generation { get; init; }

    /// <summary>What silos start from while no assignment is stored.</summary>
    /// <inheritdoc cref="PartitionPlaces.Of" path="/param"/>
    public static Assignment Hashed(int partitions, string[] addresses, IReadOnlyDictionary<int, string> moved) =>
        new(addresses, [], PartitionPlaces.Of(partitions, addresses, moved));

    /// <returns>Null if the bytes are damaged, or are for another number of partitions.</returns>
    public static Assignment? TryRead(ReadOnlySpan<byte> bytes, int partitions)
    {
        try
        {
            var read = JsonSerializer.Deserialize(bytes, AssignmentJson.Default.Assignment);
            return read?.IsValidFor(partitions) == true ? read : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, AssignmentJson.Default.Assignment);

    public string AddressOf(int partition) => Silos[Places[partition]];

    /// <summary>A hash of everything but the generation. Silos compare it.</summary>
    public ulong Digest() =>
        Silos.Select(HashMix.Text).Concat(Leads.Append(-1).Concat(Places).Select(number => (ulong)number)).Aggregate(HashMix.Chain);

    private bool IsValidFor(int partitions)
    {
        var isComplete = Silos is not null && Leads is not null && Places?.Length == partitions;
        return isComplete && Generation is > 0 and < long.MaxValue / 2
            && !Array.Exists(Silos!, string.IsNullOrEmpty) && Array.TrueForAll(Places!, place => place >= 0 && place < Silos!.Length);
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(Assignment))]
internal sealed partial class AssignmentJson : JsonSerializerContext;
