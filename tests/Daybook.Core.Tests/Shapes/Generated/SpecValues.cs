using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Daybook.Core.Tests.Shapes.Generated;

/// <summary>Makes random values of generated types, and says what they mean. It knows nothing of shapes.</summary>
internal sealed class SpecValues(SpecCompiler types, Random random)
{
    private static readonly object s_untyped = new();
    private static readonly DateTimeOffset s_time = new(2024, 2, 29, 23, 30, 15, TimeSpan.FromHours(2));

    private static readonly ILookup<Type, object> s_values = new object[]
    {
        (byte)0, byte.MaxValue, short.MinValue, (short)1, 0, 1, int.MinValue, int.MaxValue, 2u, uint.MaxValue, 1L, long.MinValue,
        long.MaxValue, 1ul, ulong.MaxValue, 0.1f, 16777216f, 0.1, 0.123456789012345, 1e20, 500m, 0.1234567890123456789m, true, false, "",
        "free text", new Guid(7, 7, 7, new byte[8]), s_time, s_time.UtcDateTime, s_time.DateTime, new DateOnly(2024, 2, 29),
        new TimeOnly(23, 30), TimeSpan.FromDays(2.5),
    }.ToLookup(value => value.GetType());

    public object Make(Spec spec) => spec switch
    {
        ScalarSpec { Type.Name: "Object" } => Pick<object>([1, "free text", true]),
        ScalarSpec scalar => Pick([.. s_values[scalar.Type]]),
        EnumSpec choice => Enum.ToObject(types.TypeOf(spec), Pick(choice.Constants).Number),
        ListSpec list => MakeList(list),
        MapSpec map => MakeMap(map),
        FamilySpec { IsAbstract: false } when random.Next(3) == 0 => RuntimeHelpers.GetUninitializedObject(types.TypeOf(spec)),
        FamilySpec family => Make(Pick(family.Variants).Type),
        _ => MakeObject((ObjectSpec)spec),
    };

    public object? MeaningOf(Spec spec, object? value) => (spec, value) switch
    {
        (_, null) => null,
        (ListSpec, _) when value.Equals(value.GetType().IsValueType ? Activator.CreateInstance(value.GetType()) : null) => null,
        (ListSpec list, IEnumerable items) =>
            new Items([.. items.Cast<object?>().Select(item => MeaningOf(list.Item, item))], list.Definition == typeof(HashSet<>)),
        (MapSpec map, IDictionary entries) => new Items([.. entries.Keys.Cast<object>()
            .Select(key => new Items([MeaningOf(map.Key, key), MeaningOf(map.Item, entries[key])], false))], true),
        (EnumSpec choice, _) => new Leaf(choice.Constants.Find(each => each.Name == $"{value}").Id, [$"{value}", $"{value:D}"]),
        (ObjectSpec type, _) => new Members(0, type.Members.ToDictionary(
            member => member.Id, member => MeaningOf(member.Type, FieldOf(value, member).GetValue(value)))),
        (FamilySpec family, _) => family.Variants.Find(each => types.TypeOf(each.Type) == value.GetType()) is { Id: > 0 } variant
            ? (Members)MeaningOf(variant.Type, value)! with { Variant = variant.Id }
            : new Members(0, []),
        (_, JsonElement) => s_untyped,
        _ => new Leaf(0, [TextOf(value)]),
    };

    /// <summary>Members that only one release has do not count. An <see cref="object"/> holds whatever was stored.</summary>
    public static bool AreSame(object? one, object? other) => (one, other) switch
    {
        _ when other == s_untyped => one is not null,
        (Leaf a, Leaf b) => a.Id > 0 && b.Id > 0 ? a.Id == b.Id : a.Texts.Intersect(b.Texts).Any(),
        (Items a, Items b) => a.All.Count == b.All.Count && (a.IsSet || b.IsSet
            ? a.All.TrueForAll(item => b.All.Exists(each => AreSame(item, each)))
            : a.All.Zip(b.All).All(pair => AreSame(pair.First, pair.Second))),
        (Members a, Members b) => a.Variant == b.Variant
            && a.ById.All(member => !b.ById.TryGetValue(member.Key, out var now) || AreSame(member.Value, now)),
        _ => one is null && other is null,
    };

    private static string TextOf(object value) => (value as string ?? JsonSerializer.Serialize(value).Trim('"')) is var text
        && decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? number.ToString("G29", CultureInfo.InvariantCulture)
            : text;

    private static FieldInfo FieldOf(object owner, MemberSpec member) =>
        owner.GetType().GetField($"_{member.Id}", BindingFlags.NonPublic | BindingFlags.Instance)!;

    private object MakeObject(ObjectSpec spec)
    {
        var made = RuntimeHelpers.GetUninitializedObject(types.TypeOf(spec));
        foreach (var member in spec.Members.Where(member => !member.IsNullable || random.Next(3) > 0))
            FieldOf(made, member).SetValue(made, Make(member.Type));
        return made;
    }

    private object MakeList(ListSpec spec)
    {
        var items = Array.CreateInstance(types.TypeOf(spec.Item), random.Next(4));
        for (var i = 0; i < items.Length; i++)
            items.SetValue(Make(spec.Item), i);
        return spec.Definition is null ? items
            : spec.Definition != typeof(ImmutableArray<>) ? Activator.CreateInstance(types.TypeOf(spec), [items])!
            : Activator.CreateInstance(types.TypeOf(spec), BindingFlags.NonPublic | BindingFlags.Instance, null, [items], null)!;
    }

    private IDictionary MakeMap(MapSpec spec)
    {
        var map = (IDictionary)Activator.CreateInstance(types.TypeOf(spec))!;
        for (var count = random.Next(3); count > 0; count--)
            map[Make(spec.Key)] = Make(spec.Item);
        return map;
    }

    private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];

    /// <param name="Id">That of an enum member; 0 for other values.</param>
    /// <param name="Texts">The forms in which another type could hold it.</param>
    private sealed record Leaf(int Id, string[] Texts);

    private sealed record Items(List<object?> All, bool IsSet);

    private sealed record Members(int Variant, Dictionary<int, object?> ById);
}
