using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Log;

/// <summary>The ceiling for all journals whose manifests name its record. Neither the number nor an epoch ever falls.</summary>
/// <param name="Era">The era of the number.</param>
/// <param name="Ticks">Its ticks.</param>
/// <param name="Successors">For each partition, the highest epoch that has taken it from an owner that used this ceiling, or 0.
/// Partitions after the last entry have 0.</param>
internal sealed record SharedCeiling(int Era, long Ticks, IReadOnlyList<long> Successors)
{
    /// <summary>Stands for a record that does not exist.</summary>
    public static SharedCeiling None { get; } = new(0, 0, []);

    internal SequenceNumber Number => new(Era, Ticks);

    public Epoch SuccessorOf(PartitionId partition) => new(partition.Value < Successors.Count ? Successors[partition.Value] : 0);

    public SharedCeiling RaisedTo(SequenceNumber number) => number > Number ? new(number.Era, number.Ticks, Successors) : this;

    public SharedCeiling With(IEnumerable<KeyValuePair<PartitionId, Epoch>> successors)
    {
        var epochs = Successors.ToList();
        foreach (var (partition, epoch) in successors)
        {
            while (epochs.Count <= partition.Value)
                epochs.Add(0);
            epochs[partition.Value] = Math.Max(epochs[partition.Value], epoch.Value);
        }
        return this with { Successors = epochs };
    }

    public byte[] ToBytes() => JsonSerializer.SerializeToUtf8Bytes(this, SharedCeilingJson.Default.SharedCeiling);

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static SharedCeiling Parse(string key, ReadOnlySpan<byte> bytes)
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, SharedCeilingJson.Default.SharedCeiling) ?? throw new JsonException("It is null.");
        }
        catch (JsonException e)
        {
            throw new DaybookException(ErrorCode.Corrupted,
                $"The coordination record '{key}' is damaged: {e.Message} Stop all processes of the book, and delete that record.", e);
        }
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(SharedCeiling))]
internal sealed partial class SharedCeilingJson : JsonSerializerContext;
