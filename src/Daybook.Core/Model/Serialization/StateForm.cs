using System.Buffers;
using Daybook.Core.Common;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// How the values of one type are kept between their uses, and how they are stored. This class keeps them as they are, which suits a type
/// that is proved to be immutable and to survive being stored. <see cref="CopiedStateForm"/> and <see cref="SerializedStateForm"/> give
/// each user a value of its own.
/// </summary>
/// <param name="type">The state type.</param>
/// <param name="serializer">Writes and reads stored forms; null for states that nobody stores.</param>
internal class StateForm(Type type, IEventSerializer? serializer)
{
    private Func<object, int, long>? _extent;

    /// <summary>States that nobody stores.</summary>
    public static StateForm AsObjects { get; } = new(typeof(object), null);

    /// <summary>What JSON would lose of these states, which are therefore never stored; null when they can be stored.</summary>
    public string? WhyUnstored { get; init; }

    /// <summary>Whether states of the type have a stored form.</summary>
    public bool IsStored => WhyUnstored is null;

    /// <summary>The shape of the type, and those of earlier releases; null with a custom serializer.</summary>
    public (TypeShape Own, KnownShapes Known)? Shapes { get; set; }

    /// <summary>Writes and reads its states.</summary>
    public IEventSerializer? Serializer => serializer;

    /// <summary>Whether 0.5.0 may have stored other states than their events make, because its copies changed them.</summary>
    public virtual bool HasSuspectSnapshots => false;

    protected Type Type => type;

    /// <summary>Puts a state into the form in which it is kept. The caller must not change it afterwards.</summary>
    public virtual object? Keep(object? state) => state;

    /// <summary>A state to be used: one that nothing else refers to, unless it cannot be changed.</summary>
    public virtual object? Open(object? kept) => kept;

    /// <summary>Whether a fold leaves a kept state unchanged. See <see cref="SpentStates"/> for the others.</summary>
    public virtual bool IsCopiedToFold(object? kept) => true;

    /// <summary>The state to apply an event to.</summary>
    /// <param name="kept">The state before the event.</param>
    /// <param name="isPrivate">Whether the caller has folded it, and nobody else has seen it.</param>
    public virtual object? OpenToFold(object? kept, bool isPrivate) => Open(kept);

    /// <summary>Makes the next event safe for an object that <c>Create</c> or <c>Apply</c> has returned, which may be static.</summary>
    public virtual object Detach(object state, bool isNew) => state;

    /// <summary>A state in a fold whose own members may be set.</summary>
    public virtual object ToChange(object state) => ShallowCopy.Of(state);

    /// <summary>Whether a copy that <see cref="Open"/> has returned was changed since. Caches do not count.</summary>
    /// <remarks>It throws what the serializer throws.</remarks>
    public virtual bool IsChanged(object kept, object copy)
    {
        var original = Open(kept)!;
        return !AreStoredAlike(original, copy) && Serialized(original).SequenceEqual(Serialized(original)); // it may be salted
    }

    /// <summary>Writes a kept state so that it can be read in place of its events.</summary>
    /// <exception cref="DaybookException">It cannot be written, or does not read back as an equal state.</exception>
    public virtual void Write(object kept, IBufferWriter<byte> destination) => WriteUnchecked(kept, destination);

    /// <summary>Writes a kept state, although that may lose something of it.</summary>
    public virtual void WriteUnchecked(object kept, IBufferWriter<byte> destination) => serializer!.SerializeAs(kept, type, destination);

    /// <summary>Whether <see cref="WhyNotEqual"/> need not be asked.</summary>
    public virtual bool IsKnownToReadBack(object kept) => true;

    /// <summary>Why the stored form of a kept state cannot replace it; null if it can.</summary>
    public virtual string? WhyNotEqual(object kept, ReadOnlySpan<byte> bytes) => null;

    /// <summary>The <see cref="ObjectExtent"/> of a state that is kept as an object; 0 if it is not known.</summary>
    public int ExtentOf(object? kept)
    {
        if (!TypeReflection.IsSupported)
            return 0;
        if (ObjectOf(kept) is not { } state)
            return 0;
        var extent = state.GetType() == type ? _extent ??= ObjectLayout.Of(type).Extent : ObjectLayout.Of(state.GetType()).Extent;
        return int.CreateSaturating(extent(state, ObjectExtent.Depth));
    }

    /// <summary>The size of a kept state's stored form; 0 if it has none. It throws what the serializer throws.</summary>
    public virtual int SizeOf(object? kept)
    {
        if (kept is null || serializer is null || !IsStored)
            return 0;
        using var written = new RecordEncoder();
        WriteUnchecked(kept, written);
        return written.Length;
    }

    /// <summary>Reads a state from its stored form.</summary>
    public object Read(ReadOnlySpan<byte> bytes)
    {
        var state = serializer!.Deserialize(type, bytes);
        return type.IsInstanceOfType(state)
            ? state
            : throw new DaybookException(ErrorCode.Corrupted, $"The serializer read a '{state?.GetType()}' where a '{type}' was stored.");
    }

    /// <summary>Reads a snapshot into the form in which states are kept.</summary>
    /// <param name="bytes">The stored form.</param>
    /// <param name="isVerified">Whether this fold has written it, and so has found it equal to its state.</param>
    public virtual object ReadKept(ReadOnlyMemory<byte> bytes, bool isVerified = true) => Read(bytes.Span);

    /// <summary>Whether a snapshot that another release wrote can replace events that were deleted.</summary>
    /// <param name="bytes">The stored form.</param>
    /// <param name="fingerprint">The fingerprint of the type that wrote it.</param>
    /// <param name="hasSameProperties">See <see cref="IsFaithful"/>.</param>
    public bool CanReplaceEvents(ReadOnlyMemory<byte> bytes, long fingerprint, bool hasSameProperties) =>
        WhyNewer(bytes.Span) is null && ChangesSince(fingerprint)?.In(bytes.Span) switch
        {
            [] => true,
            { } changes when Array.Exists(changes, change => change.Effect is ShapeEffect.Meaning or ShapeEffect.Misread) => false,
            _ => IsFaithful(bytes, hasSameProperties),
        };

    /// <summary>How the type has changed since a snapshot was written, for a message; empty if that is not known.</summary>
    public string Explain(ReadOnlySpan<byte> bytes, long fingerprint) => WhyNewer(bytes) is { } why ? $" {why}"
        : ChangesSince(fingerprint)?.All is [_, ..] changes ? $" {Shapes!.Value.Own.Explain(changes)}" : "";

    /// <summary>Whether a state that another release has made holds a number that one of its enums does not define.</summary>
    public bool HasUnknownEnumMember(object state) => Shapes?.Own.Detailed is { } shape && Serialized(state) is var bytes
        && !BodyMatch.Is(shape, bytes) && BodyMatch.Is(shape, bytes, anyEnum: true);

    /// <summary>Whether a stored form can be read, and what is read is stored as the same again.</summary>
    /// <param name="bytes">The stored form.</param>
    /// <param name="hasSameProperties">True when the type is known to have had the same properties when the bytes were written.</param>
    public bool IsFaithful(ReadOnlyMemory<byte> bytes, bool hasSameProperties = false)
    {
        try
        {
            ReadOnlySpan<byte> once = Serialized(Read(bytes.Span)), twice = Serialized(Read(bytes.Span));
            if (once.SequenceEqual(bytes.Span))
                return true;
            var contract = (serializer as JsonEventSerializer)?.Options.GetTypeInfo(type);
            return !(StoredContent.AreEqual(once, twice, contract, hasSameProperties) ?? once.SequenceEqual(twice)) // it may be salted
                || (StoredContent.AreEqual(bytes.Span, once, contract, hasSameProperties) ?? hasSameProperties);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return false;
        }
    }

    /// <summary>The stored form of a state that is in use.</summary>
    public ReadOnlySpan<byte> Serialized(object state)
    {
        var bytes = new ArrayBufferWriter<byte>();
        serializer!.SerializeAs(state, type, bytes);
        return bytes.WrittenSpan;
    }

    /// <summary>The object of a kept state, which must not be changed.</summary>
    protected virtual object? ObjectOf(object? kept) => kept;

    /// <summary>A first pass may fill the caches of getters, so a difference counts only in the second.</summary>
    protected bool AreStoredAlike(object one, object other) =>
        Serialized(one).SequenceEqual(Serialized(other)) || Serialized(one).SequenceEqual(Serialized(other));

    protected DaybookException CannotStore(string? why) =>
        new(ErrorCode.HandlerFailed, $"A state of type '{type}' cannot be stored. {why}");

    private string? WhyNewer(ReadOnlySpan<byte> bytes) => Shapes?.Own.Guard?.WhyUnreadable(bytes);

    private ValueChanges? ChangesSince(long fingerprint) => Shapes is var (own, known) ? known.ChangesSince(fingerprint, own) : null;
}
