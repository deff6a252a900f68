using System.Buffers;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// Keeps values in their stored form, and reads one for each use. It serves results, and the states of a trimmed program, which may lack
/// the metadata of the fields that <see cref="CopiedStateForm"/> copies.
/// </summary>
/// <param name="type">The type of the values.</param>
/// <param name="serializer">Writes and reads them.</param>
/// <param name="isPlainClass">Whether a value that cannot be stored is an error, because its fold would change the cached one.</param>
internal sealed class SerializedStateForm(Type type, IEventSerializer serializer, bool isPlainClass = false) : StateForm(type, serializer)
{
    private readonly CopyCheck? _copies = isPlainClass ? new(losesTypes: serializer is JsonEventSerializer) : null;

    /// <summary>Finds the private members that a custom serializer loses.</summary>
    private readonly ValueCheck? _check = isPlainClass && serializer is not JsonEventSerializer ? new(type, serializer) : null;

    /// <exception cref="DaybookException">It is of a derived type that its stored form loses.</exception>
    public override object? Keep(object? state)
    {
        if (state is null || !IsStored)
            return state;
        try
        {
            _copies?.Run(state);
            return Store(state);
        }
        catch (Exception e) when (_copies is null && e is not DaybookException { Code: ErrorCode.InvalidArgument })
        {
            return state; // it comes of its events alone: no snapshot of it is written either
        }
    }

    public override bool IsCopiedToFold(object? kept) => kept is null or StoredState;

    public override object? Open(object? kept) => kept is StoredState stored ? stored.Take(this) : kept;

    public override void WriteUnchecked(object kept, IBufferWriter<byte> destination) =>
        destination.Write((kept as StoredState ?? Store(kept)).Bytes.Span);

    public override object ReadKept(ReadOnlyMemory<byte> bytes, bool isVerified = true) => new StoredState(bytes, Read(bytes.Span));

    public override int SizeOf(object? kept) => KnownSizeOf(kept) ?? 0;

    /// <summary>The size of a state that is kept in its stored form; null for any other.</summary>
    public static int? KnownSizeOf(object? kept) => (kept as StoredState)?.Bytes.Length;

    private StoredState Store(object state)
    {
        if (!IsStored)
            throw CannotStore(WhyUnstored);
        var bytes = _check is null ? Serialized(state) : _check.Write(state);
        var read = Read(bytes);
        if (read.GetType() != state.GetType())
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"A state of type '{state.GetType()}' is read back as '{read.GetType()}'; mark '{Type}' with [JsonDerivedType] for each " +
                "type derived from it.");
        if ((Serializer as JsonEventSerializer)?.RuntimeTypes.Loss(state, Type) is { } loss)
            throw new DaybookException(ErrorCode.HandlerFailed, $"A '{Type}' would lose data if it were stored. {loss}");
        return new StoredState(bytes.ToArray(), read);
    }

    /// <summary>A state in its stored form, with one value of it for the first use.</summary>
    private sealed class StoredState(ReadOnlyMemory<byte> bytes, object? unused)
    {
        private object? _unused = unused;

        public ReadOnlyMemory<byte> Bytes => bytes;

        public object Take(StateForm form) => Interlocked.Exchange(ref _unused, null) ?? form.Read(bytes.Span);
    }
}
