using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Identifies the code that determines unique values and the names of their claims.</summary>
internal static class UniqueCode
{
    private const int MostNesting = 8;

    /// <summary>For each category with unique properties, a hash of each. It stays the same in a build with unrelated changes.</summary>
    public static SortedDictionary<string, string[]> RulesOf(BookModel model) => new(
        model.Aggregates.Where(aggregate => aggregate.Unique is not null).ToDictionary(
            aggregate => aggregate.Category,
            aggregate => aggregate.Unique!.Rules.Select(rule => HashOf(model, aggregate, rule)).Order(StringComparer.Ordinal).ToArray()),
        StringComparer.Ordinal);

    /// <summary>The hash by which 0.2.0 identifies a build. It changes with any change to the assemblies of the states and events.
    /// </summary>
    public static string BuildOf(BookModel model)
    {
        var rules = from aggregate in model.Aggregates
                    from rule in aggregate.Unique?.Rules ?? []
                    select $"{rule.Claims.Category} {aggregate.StateType} {aggregate.HoldsPersonalData} {ModulesOf(aggregate)}";
        return Hash(rules.Concat(PrefixesOf(model)).Order(StringComparer.Ordinal), bytes: 16);
    }

    /// <summary>Identifies how a property names its claims, regardless of the fold.</summary>
    public static string NamingOf(BookModel model, AggregateModel aggregate, UniqueRule rule) => Hash(
        [
            $"{rule.Claims.Category} {aggregate.HoldsPersonalData}",
            (TypeReflection.IsSupported ? Describe(aggregate.StateType, rule.Property) : null) ?? rule.Property,
            .. PrefixesOf(model), .. CompositesOf(rule),
        ],
        bytes: 8);

    private static string HashOf(BookModel model, AggregateModel aggregate, UniqueRule rule) => Hash(
        [$"{rule.Claims.Category} {aggregate.HoldsPersonalData}", CodeOf(aggregate, rule), .. PrefixesOf(model), .. CompositesOf(rule)],
        bytes: 8);

    /// <summary>The order of a composite value's members names its claims, and no getter shows that order.</summary>
    private static IEnumerable<string> CompositesOf(UniqueRule rule) =>
        rule.Claims.KeyUses.Select(use => use().Form).Where(form => form.Parts is not null).Select(form => form.ToJson()).Distinct();

    /// <summary>Where the code cannot be read, a raised version stands for it. Without one, every build may have changed it.</summary>
    private static string CodeOf(AggregateModel aggregate, UniqueRule rule)
    {
        var getter = TypeReflection.IsSupported ? Describe(aggregate.StateType, rule.Property) : null;
        var fold = aggregate.BuiltFold;
        return (getter is not null && fold != FoldIdentity.Unknown) || fold.IsVersioned
            ? string.Create(CultureInfo.InvariantCulture, $"{fold.Written:x8} {getter ?? rule.Property}")
            : ModulesOf(aggregate);
    }

    /// <returns>Null if the state has no such public property.</returns>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static string? Describe(Type state, string name)
    {
        var properties = Named(state) is [_, ..] own ? own
            : [.. PropertyMarks.VariantsOf(state).OrderBy(type => type.FullName, StringComparer.Ordinal).SelectMany(Named)];
        return properties.Length == 0 ? null : CodeDigest.Of([state.Assembly], digest =>
        {
            foreach (var property in properties)
                Add(digest, property, MostNesting);
            return digest.Finish();
        });

        PropertyInfo[] Named(Type type) =>
            Array.FindAll(type.GetProperties(BindingFlags.Public | BindingFlags.Instance), each => each.Name == name);
    }

    /// <summary>Adds a getter, and what makes the text of its value: the names of an enum, formatting, or a wrapped value.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static void Add(CodeDigest digest, PropertyInfo property, int depth)
    {
        var type = Nullable.GetUnderlyingType(property.PropertyType) ?? property.PropertyType;
        if (property.GetMethod is { } getter)
        {
            digest.Calls.AddVirtual(getter);
            digest.Add($"get {digest.Members.NameOf(type)}", getter);
        }
        digest.Calls.Expose(type, mayFormat: true);
        if (type.IsEnum)
            digest.Write(string.Join(',', Enum.GetNames(type).Select(name => $"{name}={Enum.Format(type, Enum.Parse(type, name), "D")}")));
        else if (depth > 0 && digest.Origin.IsOwn(type) && type.GetProperties(BindingFlags.Public | BindingFlags.Instance) is [var only])
            Add(digest, only, depth - 1);
    }

    private static string ModulesOf(AggregateModel aggregate) => string.Join(
        ' ', aggregate.Parameters.Append(aggregate.StateType).Select(type => type.Module.ModuleVersionId).Distinct().Order());

    /// <summary>The allowed prefixes decide which scope a claim is in.</summary>
    private static IEnumerable<string> PrefixesOf(BookModel model) =>
        (model.Codec.Reserved.AllowedPrefixes ?? []).Order(StringComparer.Ordinal);

    private static string Hash(IEnumerable<string> lines, int bytes) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))), 0, bytes);
}
