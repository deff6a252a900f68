using System.Collections.Frozen;

namespace Daybook;

/// <summary>
/// A rule that stores related streams in the same partition, so that a command that changes several of them needs no distributed
/// transaction. Pass it to <see cref="PlacementExtensions.UsePlacement"/>.
/// </summary>
/// <remarks>A book keeps the rule that it was created with, until it is repartitioned. Rules are equal if their texts are.</remarks>
public sealed class PlacementRule : IEquatable<PlacementRule>
{
    private const string EngineCategories = "daybook.";

    private readonly PlacementText _parts;
    private readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> _spreadTenants;
    private readonly FrozenSet<string>.AlternateLookup<ReadOnlySpan<char>> _categories;
    private readonly string _text;

    private PlacementRule(PlacementText parts)
    {
        (_parts, _text) = (parts, parts.Format());
        _spreadTenants = (parts.SpreadTenants ?? []).ToFrozenSet(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();
        _categories = parts.Categories.ToFrozenSet(StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();
    }

    /// <summary>
    /// The default rule, which picks each stream's partition by hashing its full name. Related streams are not kept together.
    /// </summary>
    public static PlacementRule Spread { get; } = new(new PlacementText(null, null, []));

    internal bool IsSpread => _parts is { SpreadTenants: null, Separator: null };

    /// <summary>The character that ends a group's name in a key; null if keys form no groups.</summary>
    internal char? Separator => _parts.Separator;

    /// <summary>The categories that the rule names.</summary>
    internal IReadOnlyList<string> Categories => _parts.Categories;

    /// <summary>The tenants that the rule names.</summary>
    internal IReadOnlyList<string> SpreadTenants => _parts.SpreadTenants ?? [];

    /// <summary>
    /// Creates a rule that stores all of a tenant's streams in one partition. Streams without a tenant are spread over all partitions.
    /// </summary>
    /// <remarks>The tenant's <c>[Tag]</c> and <c>[Unique]</c> values are stored in that partition too.</remarks>
    /// <param name="except">Tenants that are too large for one partition. They stay spread, or follow a key prefix.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a name is invalid, or there are too many.</exception>
    public static PlacementRule ByTenant(params string[] except) => new(new PlacementText(PlacementText.Names(except), null, []));

    /// <summary>
    /// Stores streams in the same partition if their keys match up to the first separator. With <c>':'</c>, <c>customer/17</c> and
    /// <c>wallet/17:eur</c> are stored together. Each tenant's streams are grouped separately.
    /// </summary>
    /// <param name="separator">One of <c>: / - _ . | # ~</c>.</param>
    /// <param name="categories">The categories to group. With none, the rule covers all, including those that you add later.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the separator or a name is invalid.</exception>
    public static PlacementRule ByKeyPrefix(char separator, params string[] categories) =>
        new(new PlacementText(null, separator, PlacementText.Names(categories)));

    /// <summary>Parses a rule for assigning streams to partitions, such as <c>spread</c> or <c>tenant except acme,globex</c>.</summary>
    /// <remarks>It accepts the text that <see cref="ToString"/> returns.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text is not a rule.</exception>
    public static PlacementRule Parse(string text) => new(PlacementText.Parse(text));

    /// <summary>Combines a rule that groups streams by tenant with one that groups them by key prefix.</summary>
    /// <remarks>The prefix rule applies to the streams that the tenant rule does not group.</remarks>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: both rules are of the same kind.</exception>
    public PlacementRule And(PlacementRule other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return new(_parts.And(other._parts));
    }

    /// <inheritdoc/>
    public bool Equals(PlacementRule? other) => _text == other?._text;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as PlacementRule);

    /// <inheritdoc/>
    public override int GetHashCode() => _text.GetHashCode(StringComparison.Ordinal);

    /// <summary>
    /// Returns the rule as text that <c>Parse</c> and the <c>daybook</c> command-line tool accept, such as <c>spread</c> or
    /// <c>tenant except acme,globex</c>.
    /// </summary>
    /// <remarks>The book stores this text. A combined rule looks like <c>tenant; prefix : of customer,wallet</c>.</remarks>
    public override string ToString() => _text;

    /// <summary>The text for a stored member that is absent in a spread book.</summary>
    internal string? ToStored() => IsSpread ? null : _text;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    internal static PlacementRule FromStored(string? text)
    {
        try
        {
            return text is null ? Spread : Parse(text);
        }
        catch (DaybookException e)
        {
            throw new DaybookException(ErrorCode.Corrupted,
                $"The stored placement rule '{text}' is damaged, or a later release wrote it. Use that release, or restore a backup.", e);
        }
    }

    internal bool GroupsTenant(ReadOnlySpan<char> tenant) => _parts.SpreadTenants is not null && !_spreadTenants.Contains(tenant);

    internal static bool IsOfEngine(ReadOnlySpan<char> category) => category.StartsWith(EngineCategories, StringComparison.Ordinal);

    internal bool GroupsCategory(ReadOnlySpan<char> category) =>
        Separator is not null && !IsOfEngine(category) && (Categories.Count == 0 || _categories.Contains(category));

    /// <summary>The part of a stream's name that chooses its partition. Stored books depend on it.</summary>
    internal ReadOnlySpan<char> HashedPartOf(ReadOnlySpan<char> stream)
    {
        if (IsSpread || stream.IndexOf('/') is not (>= 0 and var slash))
            return stream;
        var key = stream[(slash + 1)..];
        if (StreamId.HasTenantMark(key) && key.IndexOf('/') is > 0 and var end && GroupsTenant(key[StreamId.TenantMark.Length..end]))
            return key[..(end + 1)];
        return GroupsCategory(stream[..slash]) ? PrefixOf(key) : stream;
    }

    /// <summary>Whether a stream is in the group of a key prefix, which starts with the tenant's prefix if it has one.</summary>
    internal bool IsInGroup(ReadOnlySpan<char> stream, string group) =>
        stream.IndexOf('/') is >= 0 and var slash && GroupsCategory(stream[..slash])
        && PrefixOf(stream[(slash + 1)..]).SequenceEqual(group);

    /// <summary>Whether a stream is in a grouped category, and its key has the separator.</summary>
    internal bool HasSeparator(ReadOnlySpan<char> stream) =>
        stream.IndexOf('/') is >= 0 and var slash && GroupsCategory(stream[..slash])
        && PrefixOf(stream[(slash + 1)..]).Length < stream.Length - slash - 1;

    /// <summary>A tenant's prefix may contain the separator, so the search starts after it.</summary>
    private ReadOnlySpan<char> PrefixOf(ReadOnlySpan<char> key)
    {
        var start = !StreamId.HasTenantMark(key) ? 0 : key.IndexOf('/') is > 0 and var slash ? slash + 1 : key.Length;
        return key[start..].IndexOf(Separator.GetValueOrDefault()) is >= 0 and var length ? key[..(start + length)] : key;
    }
}
