using System.Buffers;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// A state on its way to another process, in its stored form. While handlers are being replaced, the two may have different versions of its
/// type; the fingerprint of its shape shows that, so that no member is taken for empty that the sender did not have. A state
/// in a transaction must come from the same fold too, because its receiver decides on it and may store it.
/// </summary>
internal static class SentState
{
    /// <summary>Writes a state for a transaction.</summary>
    public static void Write(RecordEncoder encoder, AggregateModel? aggregate, object? kept) =>
        Write(encoder, aggregate, kept, aggregate?.Fingerprint ?? 0);

    /// <summary>Writes the response to a read. The owner's fold counts there: a client may not even have the upcasts.</summary>
    public static void WriteResponse(RecordEncoder encoder, AggregateModel aggregate, object? kept) =>
        Write(encoder, aggregate, kept, aggregate.ShapeFingerprint);

    /// <returns>The state in the form in which it is kept, or a <see cref="ForeignState"/>; null for an aggregate without one.</returns>
    public static object? Read(ref RecordDecoder decoder, AggregateModel? aggregate) => Read(ref decoder, aggregate, isResponse: false);

    /// <inheritdoc cref="Read(ref RecordDecoder, AggregateModel?)"/>
    public static object? ReadResponse(ref RecordDecoder decoder, AggregateModel aggregate) =>
        Read(ref decoder, aggregate, isResponse: true);

    private static void Write(RecordEncoder encoder, AggregateModel? aggregate, object? kept, long fingerprint)
    {
        encoder.WriteByte(kept is null ? (byte)0 : (byte)1);
        if (kept is null)
            return;
        var form = aggregate!.Form;
        var isExact = form.IsKnownToReadBack(kept);
        var bytes = isExact ? default : Checked(form, kept, out isExact);
        encoder.WriteInt64(isExact ? fingerprint : InexactFingerprint(aggregate));
        var place = encoder.BeginLength();
        if (isExact && bytes.IsEmpty)
            form.WriteUnchecked(kept, encoder);
        else
            encoder.WriteRaw(bytes.Span);
        encoder.EndLength(place);
    }

    /// <summary>No receiver trusts it, so each folds the events. The bytes then serve only a client that cannot.</summary>
    private static long InexactFingerprint(AggregateModel aggregate) => ~aggregate.ShapeFingerprint;

    /// <returns>The stored form; empty if there is none.</returns>
    private static ReadOnlyMemory<byte> Checked(StateForm form, object kept, out bool isExact)
    {
        var bytes = new ArrayBufferWriter<byte>();
        try
        {
            form.WriteUnchecked(kept, bytes);
            isExact = form.WhyNotEqual(kept, bytes.WrittenSpan) is null;
            return bytes.WrittenMemory;
        }
        catch (Exception e) when (e is not OutOfMemoryException) // code of the application
        {
            isExact = false;
            return default;
        }
    }

    private static object? Read(ref RecordDecoder decoder, AggregateModel? aggregate, bool isResponse)
    {
        if (decoder.ReadByte() == 0)
            return null;
        var fingerprint = decoder.ReadInt64();
        var bytes = decoder.ReadRaw(decoder.ReadInt32()).ToArray();
        var isInexact = aggregate is not null && fingerprint == InexactFingerprint(aggregate);
        try
        {
            return aggregate is not null && (isResponse ? fingerprint == aggregate.ShapeFingerprint
                    : aggregate.Trusts(fingerprint) && aggregate.Dependency is not { NeedsLocalFold: true })
                ? aggregate.Form.ReadKept(bytes)
                : new ForeignState(bytes, fingerprint) { IsInexact = isInexact };
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return new ForeignState(bytes, fingerprint); // like a snapshot that cannot be read: the events still can
        }
    }
}

/// <summary>A state that this process cannot use, because its sender has another shape or fold. Fold the events instead.</summary>
/// <param name="Bytes">The sender's stored form.</param>
/// <param name="Fingerprint">The fingerprint of the sender's type.</param>
internal sealed record ForeignState(ReadOnlyMemory<byte> Bytes, long Fingerprint)
{
    /// <summary>Whether the sender has the same shape, but the state does not read back as an equal one.</summary>
    public bool IsInexact { get; init; }
}
