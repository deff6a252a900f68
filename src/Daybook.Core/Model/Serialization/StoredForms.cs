using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>Decides for each event and state type whether its values may be kept as objects, or only in their stored form.</summary>
/// <param name="serializer">The serializer of the book.</param>
/// <param name="known">What is known of a type already: whether JSON gives back equal values, for ever; null for nothing.</param>
/// <param name="writesSnapshots">Whether the book writes snapshots as streams grow.</param>
/// <param name="warnings">Is told of states that are not stored.</param>
internal sealed class StoredForms(IEventSerializer serializer, Func<Type, bool?> known, bool writesSnapshots, ModelWarnings warnings)
{
    private readonly Dictionary<Type, string> _unstored = [];
    private readonly JsonSerializerOptions? _json = (serializer as JsonEventSerializer)?.Options;

    /// <summary>Refuses types of which JSON loses something. What another serializer does cannot be known.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    public void Check(IEnumerable<Type> events, IEnumerable<AggregateModel> states, IEnumerable<Type> results, ModelMistakes mistakes)
    {
        if (_json is null)
            return;
        foreach (var type in events)
            mistakes.Collect(() => Check("event", type, RoundTrip.Of(type, _json, isExact: true)));
        foreach (var state in states)
        {
            var (type, roundTrip) = (state.StateType, RoundTrip.Of(state.StateType, _json, isExact: false));
            state.IsPlainClass |= writesSnapshots && roundTrip.LosesOnReading
                && StoredMembers.Fields(type).Any(field => StoredMembers.PropertyOf(field) is { SetMethod.IsPublic: false });
            if (state.IsPlainClass)
                mistakes.Collect(() => Check("state", type,
                    RoundTrip.Of(type, ((JsonEventSerializer)serializer).WithPrivateMembers.Options, isExact: false), QueueRemedy(type)));
            else
                mistakes.Collect(() => CheckState(type, roundTrip));
        }
        foreach (var type in results)
            mistakes.Collect(() => Check("result", type, RoundTrip.Of(type, _json, isExact: false),
                " A result is stored without private members. If these belong to an aggregate, leave it as it is, and return a record " +
                "with the values that the caller needs."));
    }

    /// <summary>Whether values of a type are equal to what is read back, for ever.</summary>
    public bool IsIdentity(Type type)
    {
        if (_json is null)
            return false;
        return known(type) is { } isIdentity
            ? isIdentity && KnownOptions.KeepMembers(_json)
            : TypeReflection.IsSupported && RoundTrip.Of(type, _json, isExact: true).IsIdentity;
    }

    public StateForm OfResult(Type result) =>
        IsIdentity(result) && result.IsSealed ? new(result, serializer) : new SerializedStateForm(result, serializer);

    public StateForm OfState(AggregateModel aggregate)
    {
        var type = aggregate.StateType;
        var isIdentity = IsIdentity(type);
        if (isIdentity && type.IsSealed && !(TypeReflection.IsSupported && CopiedStateForm.HasIdentities(type)))
            return new(type, serializer);
        var isPlainClass = aggregate.IsPlainClass && !isIdentity;
        var own = isPlainClass && serializer is JsonEventSerializer json ? json.WithPrivateMembers : serializer;
        var why = _unstored.GetValueOrDefault(type);
        if (!TypeReflection.IsSupported)
            return new SerializedStateForm(type, own, isPlainClass) { WhyUnstored = why };
        aggregate.KeepsIgnoredMembers = why is null && HasIgnoredMembers(type, own);
        return new CopiedStateForm(type, own, warnings.ReportLater) { WhyUnstored = why };
    }

    /// <summary>Refuses a type that loses something.</summary>
    public static void Check(string what, Type type, RoundTrip roundTrip, string alternative = "")
    {
        if (roundTrip.Losses.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The {what} '{type}' does not survive being stored, so it would change at a restart. " +
                $"{string.Join(' ', roundTrip.Losses)}{alternative}");
    }

    /// <summary>The name of a member of a state that is among some fields, and that JSON leaves out; null if there is none.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    public static string? FindIgnored(Type state, IReadOnlyCollection<FieldInfo> used) => !used.Any(StoredMembers.IsLeftOutOnPurpose) ? null
        : DeclaredParts.Of(state).Prepend(state).SelectMany(PrivateMembers.FieldsOf)
            .Where(field => StoredMembers.IsLeftOutOnPurpose(field) && used.Any(field.HasSameMetadataDefinitionAs))
            .Select(StoredMembers.NameOf).FirstOrDefault();

    /// <summary>A state that is always folded from its events loses nothing, whatever JSON would do to it.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private void CheckState(Type type, RoundTrip roundTrip)
    {
        if (writesSnapshots && roundTrip.LosesOnReading)
            Check("state", type, roundTrip,
                " Or set the option SnapshotEvery to 0, so that the state is never stored." + QueueRemedy(type));
        if (roundTrip.Losses.Count == 0)
            return;
        _unstored[type] = string.Join(' ', roundTrip.Losses);
        warnings.Add($"The state '{type}' is never stored, so its streams cannot be truncated, and other silos fold it from its events. " +
            _unstored[type]);
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static bool HasIgnoredMembers(Type state, IEventSerializer own)
    {
        Func<FieldInfo, bool> isIgnored = own is JsonEventSerializer ? StoredMembers.IsLeftOutOnPurpose : ValueComparison.IsLeftOut;
        return DeclaredParts.Of(state).Prepend(state).SelectMany(PrivateMembers.FieldsOf).Any(isIgnored);
    }

    /// <summary>The errors of JSON suggest how to store such a queue, which is rarely wanted.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static string QueueRemedy(Type state) => PrivateMembers.FieldsOf(state).FirstOrDefault(QueuedEvents.HoldsEvents) is { } queue
        ? $" If '{StoredMembers.NameOf(queue)}' is a queue of pending events, do this instead: mark it with [JsonIgnore], and give " +
            $"'{state.Name}' a parameterless constructor, which may be private."
        : "";
}
