using System.Buffers;

namespace Daybook;

/// <summary>Converts event bodies to and from bytes, independently of how they are framed and stored.</summary>
/// <remarks>Implementations are called from many threads concurrently and keep no reference to a buffer after returning.</remarks>
public interface IEventSerializer
{
    /// <summary>Serializes <paramref name="value"/> into a buffer.</summary>
    /// <exception cref="DaybookException">The value cannot be written (<see cref="ErrorCode.HandlerFailed"/>);
    /// what was written to the buffer is discarded.</exception>
    void Serialize(object value, IBufferWriter<byte> destination);

    /// <summary>Deserializes an event body as the given type.</summary>
    /// <exception cref="DaybookException">The bytes are not a value of that type (<see cref="ErrorCode.Corrupted"/>).</exception>
    object Deserialize(Type type, ReadOnlySpan<byte> data);
}
