using System.Buffers;
using Daybook.Core.Common;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// How states of one type are kept between events. Those whose stored form is proved to equal them are kept as they are. All others are
/// kept in their stored form: each use gets a value of its own, and a state is the same whether a snapshot lies between its events or not.
/// </summary>
/// <param name="type">The state type.</param>
/// <param name="serializer">Writes and reads stored forms; null when states are kept as objects.</param>
/// <param name="isIdentity">True when states are kept as objects because their stored form is proved to equal them.</param>
internal sealed class StateForm(Type type, IEventSerializer? serializer, bool isIdentity)
{
    private Func<object, int, long>? _extent;

    /// <summary>States that nobody stores.</summary>
    public static StateForm AsObjects { get; } = new(typeof(object), null, true);

    /// <summary>What JSON would lose of these states, which are therefore never stored; null when they can be stored.</summary>
    public string? WhyUnstored { get; init; }

    /// <summary>Whether states of the type have a stored form.</summary>
    public bool IsStored => WhyUnstored is null;

    /// <summary>The shape of the type, and those of earlier releases; null with a custom serializer.</summary>
    public (TypeShape Own, KnownShapes Known)? Shapes { get; set; }

    /// <summary>Writes and reads its states.</summary>
    public IEventSerializer? Serializer => serializer;

    private ComparerSearch? Comparers { get; init; }

    /// <summary>Set if a state that cannot be copied is an error, because its fold would change the cached one.</summary>
    private CopyCheck? Copies { get; init; }

    /// <summary>Finds the private members that a custom serializer loses.</summary>
    private ValueCheck? Check { get; init; }

    /// <summary>Replaces the round trip between events; null if nothing can.</summary>
    private Func<object, object>? Copy { get; init; }

    /// <summary>The form of a state that <see cref="AggregateModel.IsPlainClass"/>.</summary>
    public static StateForm OfPlainClass(Type type, IEventSerializer serializer, Func<object, object>? copy, bool verifies = false) =>
        new(type, serializer, isIdentity: false)
        {
            Copies = new(losesTypes: serializer is JsonEventSerializer),
            Copy = copy,
            Comparers = new(),
            Check = verifies ? new ValueCheck(type, serializer) : null,
        };

    /// <summary>
    /// This form for a book that 0.1.0-preview created. That release folded objects, so a state whose collections have comparers that its
    /// stored form lacks stays an object and is not stored.
    /// </summary>
    public StateForm KeepingComparers() => isIdentity || Comparers is not null || !TypeReflection.IsSupported
        ? this
        : new(type, serializer, isIdentity) { WhyUnstored = WhyUnstored, Shapes = Shapes, Comparers = new() };

    /// <summary>Puts a state into the form in which it is kept.</summary>
    /// <exception cref="DaybookException">It is of a derived type that its stored form loses.</exception>
    public object? Keep(object? state)
    {
        if (state is null || serializer is null || !IsStored)
            return state;
        if (isIdentity && state.GetType() == type)
            return state;
        try
        {
            Copies?.Run(state);
            return TryCopy(state) ?? (object)Store(state);
        }
        catch (Exception e) when (Copies is null && e is not DaybookException { Code: ErrorCode.InvalidArgument })
        {
            return state; // it comes of its events alone: no snapshot of it is written either
        }
    }

    /// <summary>Whether a kept state holds nothing but what its stored form has.</summary>
    public bool IsStorable(object? kept) => isIdentity || kept is null or StoredState or CopiedState;

    /// <summary>A state to be used: one that nothing else refers to, unless it cannot be changed.</summary>
    public object? Open(object? kept) =>
        kept is StoredState stored ? stored.Take(this) : kept is CopiedState copied ? Copy!(copied.Value) : kept;

    /// <summary>Writes a kept state in its stored form.</summary>
    /// <exception cref="DaybookException">It cannot be written and read back.</exception>
    public void Write(object kept, IBufferWriter<byte> destination)
    {
        if (kept is StoredState stored)
            destination.Write(stored.Bytes.Span);
        else if (kept is CopiedState copied)
            serializer!.SerializeAs(copied.Value, type, destination);
        else if (isIdentity)
            serializer!.SerializeAs(kept, type, destination);
        else
            destination.Write(Store(kept).Bytes.Span);
    }

    /// <summary>The <see cref="ObjectExtent"/> of a state that is kept as an object; 0 if it is not known.</summary>
    public int ExtentOf(object? kept)
    {
        if (!TypeReflection.IsSupported)
            return 0;
        if (kept is null or StoredState)
            return 0;
        kept = (kept as CopiedState)?.Value ?? kept;
        var extent = kept.GetType() == type ? _extent ??= ObjectLayout.Of(type).Extent : ObjectLayout.Of(kept.GetType()).Extent;
        return int.CreateSaturating(extent(kept, ObjectExtent.Depth));
    }

    /// <summary>The size of a state that is kept in its stored form; null for any other.</summary>
    public static int? KnownSizeOf(object? kept) => (kept as StoredState)?.Bytes.Length;

    /// <summary>The size of a kept state's stored form; 0 if it has none. It throws what the serializer throws.</summary>
    public int SizeOf(object? kept)
    {
        if (KnownSizeOf(kept) is { } known)
            return known;
        if (kept is null || serializer is null || !isIdentity || !IsStored)
            return 0;
        using var written = new RecordEncoder();
        Write(kept, written);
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
    public object ReadKept(ReadOnlyMemory<byte> bytes)
    {
        var state = Read(bytes.Span);
        return isIdentity && state.GetType() == type ? state : TryCopy(state) ?? (object)new StoredState(bytes, state);
    }

    /// <summary>Whether a snapshot that another release wrote can replace events that were deleted.</summary>
    /// <param name="bytes">The stored form.</param>
    /// <param name="fingerprint">The fingerprint of the type that wrote it.</param>
    /// <param name="hasSameProperties">See <see cref="IsFaithful"/>.</param>
    public bool CanReplaceEvents(ReadOnlyMemory<byte> bytes, long fingerprint, bool hasSameProperties) =>
        ChangesSince(fingerprint)?.In(bytes.Span) switch
        {
            [] => true,
            { } changes when Array.Exists(changes, change => change.Effect is ShapeEffect.Meaning or ShapeEffect.Misread) => false,
            _ => IsFaithful(bytes, hasSameProperties),
        };

    /// <summary>How the type has changed since a snapshot was written, for a message; empty if that is not known.</summary>
    public string Explain(long fingerprint) =>
        ChangesSince(fingerprint)?.All is [_, ..] changes ? $" {Shapes!.Value.Own.Explain(changes)}" : "";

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

    private ValueChanges? ChangesSince(long fingerprint) => Shapes is var (own, known) ? known.ChangesSince(fingerprint, own) : null;

    private CopiedState? TryCopy(object state)
    {
        try
        {
            return Copy is null ? null : new CopiedState(Copy(state));
        }
        catch (NotSupportedException)
        {
            return null;
        }
    }

    private StoredState Store(object state)
    {
        if (!IsStored)
            throw new DaybookException(ErrorCode.HandlerFailed, $"A state of type '{type}' cannot be stored. {WhyUnstored}");
        var bytes = Check is null ? Serialized(state) : Check.Write(state);
        var read = Read(bytes);
        if (read.GetType() != state.GetType())
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"A state of type '{state.GetType()}' is read back as '{read.GetType()}'; mark '{type}' with [JsonDerivedType] for each " +
                "type derived from it.");
        if ((serializer as JsonEventSerializer)?.RuntimeTypes.Loss(state, type) is { } loss)
            throw new DaybookException(ErrorCode.HandlerFailed, $"A '{type}' would lose data if it were stored. {loss}");
        if (TypeReflection.IsSupported && Comparers?.Lost(state, read) is { } comparer)
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"A state of type '{type}' cannot be stored: a collection in it would lose its comparer '{comparer}'. " + (Copies is null
                    ? "Set the comparer in the constructor of the state, or normalize the values before adding them."
                    : "Use the default comparer, and normalize the keys, for example with ToUpperInvariant."));
        return new StoredState(bytes.ToArray(), read);
    }

    /// <summary>A mutable state that no code of the application ever gets.</summary>
    private sealed class CopiedState(object value)
    {
        public object Value => value;
    }

    /// <summary>A state in its stored form, with one value of it for the first use.</summary>
    private sealed class StoredState(ReadOnlyMemory<byte> bytes, object? unused)
    {
        private object? _unused = unused;

        public ReadOnlyMemory<byte> Bytes => bytes;

        public object Take(StateForm form) => Interlocked.Exchange(ref _unused, null) ?? form.Read(bytes.Span);
    }
}
