using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// A state on its way to another process, in its stored form. While handlers are being replaced, the two may have different versions of its
/// type; the fingerprint of its shape shows that, so that no member is taken for empty that the sender did not have.
/// </summary>
internal static class SentState
{
    public static void Write(RecordEncoder encoder, AggregateModel? aggregate, object? kept)
    {
        encoder.WriteByte(kept is null ? (byte)0 : (byte)1);
        if (kept is null)
            return;
        encoder.WriteInt64(aggregate!.Fingerprint);
        var place = encoder.BeginLength();
        aggregate.Form.Write(kept, encoder);
        encoder.EndLength(place);
    }

    /// <returns>The state in the form in which it is kept, or a <see cref="ForeignState"/>; null for an aggregate without one.</returns>
    public static object? Read(ref RecordDecoder decoder, AggregateModel? aggregate)
    {
        if (decoder.ReadByte() == 0)
            return null;
        var fingerprint = decoder.ReadInt64();
        var bytes = decoder.ReadRaw(decoder.ReadInt32()).ToArray();
        try
        {
            return aggregate?.Fingerprint == fingerprint ? aggregate.Form.ReadKept(bytes) : new ForeignState(bytes, fingerprint);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return new ForeignState(bytes, fingerprint); // like a snapshot that cannot be read: the events still can
        }
    }
}

/// <summary>A state that this process cannot use, because its sender has another shape of the type. Fold the events instead.</summary>
/// <param name="Bytes">The sender's stored form.</param>
/// <param name="Fingerprint">The fingerprint of the sender's type.</param>
internal sealed record ForeignState(ReadOnlyMemory<byte> Bytes, long Fingerprint);
