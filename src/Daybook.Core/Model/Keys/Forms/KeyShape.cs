using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>How a model makes one group of stored names, such as those of a category's streams.</summary>
/// <param name="kind">The kind of group.</param>
/// <param name="name">The category, or the stored name of the event.</param>
/// <param name="uses">Where the code makes the names. It is enumerated on first use.</param>
internal sealed class KeyShape(StoredKind kind, string name, IEnumerable<KeyUse> uses)
{
    public StoredKind Kind => kind;

    public string Name => name;

    /// <summary>The uses, in an order that does not depend on the order of registration.</summary>
    public KeyUse[] Uses => field ??= [.. uses.DistinctBy(TextOf).OrderBy(TextOf, StringComparer.Ordinal)];

    /// <summary>The properties of commands and events that hold the keys.</summary>
    public IReadOnlyList<(Type Owner, string Name)> Properties { get; init; } = [];

    /// <summary>How these compute the keys; empty in a trimmed program.</summary>
    public KeyUse[] Getters => field ??= [.. DescribeGetters().OrderBy(use => use.Site + use.Form.Name, StringComparer.Ordinal)];

    public string Text => field ??= JsonSerializer.Serialize(Uses, KeyFormJson.Default.KeyUseArray);

    /// <summary>The id for <c>AcceptShape</c>. It leaves out the sites, so that a new command does not change it.</summary>
    public string AcceptedId => IdOf(Uses);

    /// <summary>The last sentence of a message about a change.</summary>
    public string Acceptance => AcceptanceOf(name, AcceptedId);

    /// <inheritdoc cref="Acceptance"/>
    public static string AcceptanceOf(string name, string id) =>
        $"If every stored name stays the same, or this is intended, call AcceptShape(\"{name}\", \"{id}\") on the builder.";

    /// <summary>The categories that an event names with an attribute.</summary>
    public static KeyShape OfCategories(StoredKind kind, string name, Type @event, IEnumerable<string> categories) =>
        new(kind, name, categories.Select(category => new KeyUse(@event.Name, KeyForm.OfConstant(category))));

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the record is damaged.</exception>
    public static KeyUse[] Parse(RecordedShape recorded)
    {
        var parsed = ShapeSource.Try(() => JsonSerializer.Deserialize(recorded.Text, KeyFormJson.Default.KeyUseArray));
        return parsed is not null && Array.TrueForAll(parsed, use => use is { Site: not null } && KeyForm.IsWhole(use.Form))
            ? parsed
            : throw new DaybookException(ErrorCode.Corrupted,
                $"The recorded keys of '{recorded.Name}' are damaged. Restore the book from a backup.");
    }

    /// <summary>Whether a record has the same forms, at whichever sites.</summary>
    public bool HasFormsOf(RecordedShape recorded) => IdOf(Parse(recorded)) == AcceptedId;

    public RecordedShape ToRecord(Supersession? supersedes = null) =>
        new(kind, name, TypeShape.IdOf(Text), Text) { Supersedes = supersedes };

    /// <summary>A change with its consequence.</summary>
    public string Describe(string change) => kind switch
    {
        StoredKind.Keys => $"The keys of '{name}' have changed, so a key may name another stream than before. {change}",
        StoredKind.Tags => $"The tags of the event '{name}' have changed, but stored events stay in their old streams. {change}",
        StoredKind.Grains => $"A grain or its state may have been renamed, and would then start empty. {change}",
        _ => $"The data subjects of '{name}' have changed, so forgetting a person may miss their earlier data. {change}",
    };

    /// <summary>The error message for a change, with the call that accepts it.</summary>
    public string Explain(string change)
    {
        var remedy = kind switch
        {
            StoredKind.Tags => "Keep the old category in [Tag(\"…\")] and in the state's [Aggregate(\"…\")].",
            StoredKind.Subjects => "Keep the old category in [DataSubject(\"…\")].",
            _ => "Restore the key's old form.",
        };
        return $"{Describe(change)} {remedy} {Acceptance}";
    }

    private IEnumerable<KeyUse> DescribeGetters()
    {
        foreach (var (owner, property) in Properties.Distinct())
        {
            if (TypeReflection.IsSupported && KeyGetter.Of(owner, property) is { } getter)
                yield return getter;
        }
    }

    private static string IdOf(KeyUse[] all) =>
        TypeShape.IdOf(string.Concat(all.Select(use => use.Form.ToJson()).Distinct().Order(StringComparer.Ordinal)));

    private static string TextOf(KeyUse use) => $"{use.Site} {use.Form.ToJson()}";
}
