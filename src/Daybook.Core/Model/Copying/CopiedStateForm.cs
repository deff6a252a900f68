using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// Keeps a state as the object that its events made, and gives each user a copy. A stored form is used only if it reads back as an equal
/// state; see docs/design/stored-types.md.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class CopiedStateForm : StateForm
{
    private readonly StateCopier _copier;
    private readonly StateComparison _comparison;
    private readonly StateComparison _changes;
    private readonly StaticRestorer? _statics;
    private readonly LazyCaches _caches;
    private readonly bool _alwaysReadsBack;
    private readonly Action<string> _report;
    private int _isReported;

    /// <param name="type">The state type.</param>
    /// <param name="serializer">Writes and reads its stored form.</param>
    /// <param name="report">Is told once why a state was not stored.</param>
    public CopiedStateForm(Type type, IEventSerializer serializer, Action<string> report)
        : base(type, serializer)
    {
        var parts = DeclaredParts.Of(type);
        _copier = new(type);
        _comparison = new(type, static _ => false);
        _changes = new(type, static field => ValueComparison.IsLeftOut(field) || field.FieldType.Name == typeof(Lazy<>).Name);
        _statics = StaticRestorer.Of(type, parts);
        _caches = new(type, _copier);
        _alwaysReadsBack = (serializer as JsonEventSerializer)?.Options.ContractOf(type) is { } contract && HasOnlyPlainValues(contract);
        _report = report;
        HasSuspectSnapshots = _statics is not null || parts.Exists(part => CodeOrigin.DefinitionOf(part) == typeof(ICollection<>));
    }

    public override bool HasSuspectSnapshots { get; }

    /// <summary>Whether a type that survives JSON needs this form all the same, because references to its parts can be compared.</summary>
    public static bool HasIdentities(Type state) => DeclaredParts.Of(state).Exists(DeclaredParts.ComparesByReference)
        || (DeclaredParts.ComparesByReference(state) && StaticInstances.Of(state, state) is not null);

    public override object? Keep(object? state) => state is null || !IsMutable(state) ? state : new Kept(state);

    public override object? Open(object? kept) => kept is Kept held ? _copier.Copy(held.Value) : kept;

    public override object? OpenToFold(object? kept, bool isPrivate) => isPrivate && kept is Kept held ? held.Value : Open(kept);

    public override object Detach(object state, bool isNew) =>
        isNew || _copier.PlanOf(state.GetType()).Statics?.Contains(state) == true ? _copier.Copy(state) : state;

    public override object ToChange(object state) => IsMutable(state) ? state : ShallowCopy.Of(state);

    /// <remarks>Equal stored forms prove nothing for a state that cannot be stored, and different ones may differ in caches.</remarks>
    public override bool IsChanged(object kept, object copy)
    {
        var original = Open(kept)!;
        try
        {
            if (AreStoredAlike(original, copy) && IsStored)
                return false;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // A state need not be storable. Its fields decide.
        }
        if (_changes.HaveEqualContents(original, copy))
            return false;
        var changed = _copier.Copy(copy);
        _caches.Fill(changed);
        _caches.Fill(original);
        return !_changes.HaveEqualContents(original, changed);
    }

    public override object ReadKept(ReadOnlyMemory<byte> bytes, bool isVerified = true) => Keep(Restore(bytes.Span, isVerified))!;

    /// <remarks>The serializer gets a copy, because a getter may change its object.</remarks>
    public override void WriteUnchecked(object kept, IBufferWriter<byte> destination) => base.WriteUnchecked(Open(kept)!, destination);

    public override void Write(object kept, IBufferWriter<byte> destination)
    {
        if (!IsStored)
            throw CannotStore(WhyUnstored);
        if (IsKnownToReadBack(kept))
        {
            WriteUnchecked(kept, destination);
            return;
        }
        var bytes = Serialized(Open(kept)!);
        if (WhyNotEqual(kept, bytes) is { } why)
            throw CannotStore(why);
        destination.Write(bytes);
    }

    public override bool IsKnownToReadBack(object kept) =>
        IsStored && (kept is Kept { ReadsBack: true } || (_alwaysReadsBack && ValueOf(kept).GetType() == Type));

    public override string? WhyNotEqual(object kept, ReadOnlySpan<byte> bytes)
    {
        if (!IsStored || IsKnownToReadBack(kept))
            return WhyUnstored;
        var why = Compare(ValueOf(kept), bytes);
        if (why is null)
            (kept as Kept)?.ReadsBack = true;
        else if (Interlocked.Exchange(ref _isReported, 1) == 0)
            _report($"A state of type '{Type}' gets no snapshots, and is folded from its events instead. {why}");
        return why;
    }

    protected override object? ObjectOf(object? kept) => kept is null ? null : ValueOf(kept);

    private static object ValueOf(object kept) => (kept as Kept)?.Value ?? kept;

    private bool IsMutable(object state) => !_copier.PlanOf(state.GetType()).IsShared;

    private object Restore(ReadOnlySpan<byte> bytes, bool isVerified)
    {
        var read = Read(bytes);
        return _statics?.Restore(read, isVerified) ?? read;
    }

    private string? Compare(object state, ReadOnlySpan<byte> bytes)
    {
        try
        {
            return _comparison.Difference(state, Restore(bytes, isVerified: true));
        }
        catch (Exception e) when (e is not OutOfMemoryException) // code of the application
        {
            return $"It cannot be read back: {ExceptionText.Of(e)}";
        }
    }

    /// <summary>Whether every field is a number, a text or the like, which JSON restores without any code of the application.</summary>
    private static bool HasOnlyPlainValues(JsonTypeInfo contract)
    {
        var callback = contract.OnSerializing ?? contract.OnSerialized ?? contract.OnDeserializing ?? contract.OnDeserialized;
        if (contract is not { Kind: JsonTypeInfoKind.Object, PolymorphismOptions: null, CreateObject: not null } || callback is not null)
            return false;
        var fields = StoredMembers.Fields(contract.Type).Select(StoredMembers.PropertyOf).ToList();
        return contract.Properties.Count == fields.Count && KnownOptions.KeepMembers(contract.Options) && contract.Properties.All(member =>
            member is { Get: not null, Set: not null, CustomConverter: null, ShouldSerialize: null, AttributeProvider: PropertyInfo own }
            && fields.Contains(own) && StoredMembers.IsPlain(own)
            && KnownTypes.IsIdentity(Nullable.GetUnderlyingType(own.PropertyType) ?? own.PropertyType)
            && RoundTrip.Of(own.PropertyType, contract.Options, isExact: true).IsIdentity);
    }

    /// <summary>A mutable state. Only the fold that made it may change it, and only until it has returned it.</summary>
    private sealed class Kept(object value)
    {
        public object Value => value;

        public bool ReadsBack { get; set; }
    }
}
