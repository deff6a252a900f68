using Orleans.Storage;

namespace Daybook.Orleans.Storage;

/// <summary>A grain storage serializer that returns bytes only after it has read them back.</summary>
internal sealed class CheckedSerializer(IGrainStorageSerializer serializer, GrainStreamOptions options)
{
    public T? Read<T>(byte[] data) => serializer.Deserialize<T>(new BinaryData(data));

    /// <summary>Serializes a state or an event.</summary>
    /// <returns>The bytes, and the value that a later read returns.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it does not survive serialization.</exception>
    public (byte[] Data, T? Copy) Write<T>(T value) => Write(value, options.ComparesValues ? new CopyCheck(isExact: false) : null);

    /// <summary>Serializes a snapshot. It stands in for events, so its copy must behave in the same way.</summary>
    /// <inheritdoc cref="Write{T}(T)"/>
    public (byte[] Data, T? Copy) WriteExactly<T>(T value) => Write(value, new CopyCheck(isExact: true));

    private (byte[] Data, T? Copy) Write<T>(T value, CopyCheck? check)
    {
        string? path;
        try
        {
            var data = serializer.Serialize(value).ToArray();
            var copy = Read<T>(data);
            if ((path = check?.Difference(value, copy)) is null)
                return (data, copy);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"A '{typeof(T)}' cannot be written and read back by {serializer.GetType().Name}, so it was not stored. " +
                $"Change the type or the grain storage serializer. {e.Message}", e);
        }
        throw new DaybookException(ErrorCode.InvalidArgument,
            $"A '{typeof(T)}' does not survive serialization, so it was not stored: '{typeof(T).Name}{path}' comes back from " +
            $"{serializer.GetType().Name} with a different value. Make the member serializable, or mark it [NonSerialized] if it may be " +
            $"lost. The option {nameof(GrainStreamOptions.ComparesValues)} turns this check off.");
    }
}
