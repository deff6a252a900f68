using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Daybook.Core.Tests.Shapes.Generated;

/// <summary>Makes random types, and changes them as a developer might, whether or not that is compatible.</summary>
internal sealed class SpecGenerator(Random random)
{
    private static readonly Type[] s_scalars =
    [
        typeof(byte), typeof(short), typeof(int), typeof(int), typeof(uint), typeof(long), typeof(ulong), typeof(float), typeof(double),
        typeof(decimal), typeof(decimal), typeof(bool), typeof(string), typeof(string), typeof(Guid), typeof(DateTime),
        typeof(DateTimeOffset), typeof(DateTimeOffset), typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan), typeof(object),
    ];

    private static readonly Type?[] s_lists = [null, null, typeof(List<>), typeof(ImmutableArray<>), typeof(HashSet<>)];

    private int _ids;

    public ObjectSpec Object(int depth = 0) =>
        new([.. Enumerable.Range(0, random.Next(1, 3)).Select(_ => Member(depth))], depth > 0 && OneIn(2), OneIn(8));

    /// <summary>Adds or removes a member, or changes one. The newest member changes most often.</summary>
    public ObjectSpec Change(ObjectSpec type)
    {
        var member = type.Members.IsEmpty ? null : OneIn(2) ? type.Members[^1] : Pick(type.Members);
        return (member, random.Next(12)) switch
        {
            (null, _) or (_, 0) => type with { Members = type.Members.Add(Member(1)) },
            (_, 1) => type with { Members = type.Members.Add(new(++_ids, $"M{_ids}", new ScalarSpec(typeof(int))) { Default = 1 }) },
            (_, 2) => type with { Members = type.Members.Remove(member) },
            (_, 3) => type with { Members = type.Members.Replace(member, Widen(member) with { Name = $"M{++_ids}" }) },
            _ => type with { Members = type.Members.Replace(member, Change(member)) },
        };
    }

    private MemberSpec Member(int depth) => new(++_ids, $"M{_ids}", Any(depth))
    {
        Style = (MemberStyle)Pick([0, 0, 0, 1, 2, 2, 3]),
        IsNullable = OneIn(3),
        Default = random.Next(3),
        OmitsDefault = OneIn(6),
        Converter = random.Next(3),
        Numbers = OneIn(4) ? JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString : null,
    };

    private Spec Any(int depth) => random.Next(depth > 1 ? 6 : 12) switch
    {
        < 4 => new ScalarSpec(Pick(s_scalars)),
        4 or 5 => Enum(),
        6 => new ListSpec(Pick(s_lists), new ScalarSpec(typeof(byte))),
        7 => new ListSpec(Pick(s_lists), OneIn(2) ? Enum() : new ScalarSpec(Pick(s_scalars[..^1]))),
        8 => OneIn(2) ? new MapSpec(Key(), Any(2)) : new ListSpec(typeof(List<>), Object(depth + 1)),
        9 or 10 => Object(depth + 1),
        _ => new FamilySpec([Variant(), Variant()], OneIn(2)),
    };

    private Spec Key() => OneIn(3) ? Enum() : new ScalarSpec(Pick([typeof(string), typeof(int), typeof(long), typeof(Guid)]));

    private EnumSpec Enum() => new([(++_ids, $"C{_ids}", 0), (++_ids, $"C{_ids}", 1), (++_ids, $"C{_ids}", 2)], typeof(int));

    private (int, object, ObjectSpec) Variant() =>
        (++_ids, OneIn(2) ? _ids : $"{_ids}", OneIn(2) ? new([]) : Object(2) with { IsStruct = false });

    private MemberSpec Change(MemberSpec member) => (member, random.Next(8)) switch
    {
        ({ Default: > 0, Type: ScalarSpec or EnumSpec }, 0) or ({ Default: > 0, Type: ScalarSpec { Type.Name: "Int32" } }, < 5) =>
            member with { Default = (member.Default + 1) % 3 },
        (_, 0 or 1) => member with { IsNullable = !member.IsNullable },
        (_, 2) => member with { Style = (MemberStyle)random.Next(4), OmitsDefault = OneIn(4) },
        ({ Numbers: not null }, 3 or 4) => member with { Numbers = JsonNumberHandling.Strict },
        ({ Type: EnumSpec or ScalarSpec { Type.Name: "Decimal" or "DateTimeOffset" } }, 3 or 4) =>
            member with { Converter = (member.Converter + random.Next(1, 3)) % 3 },
        _ => member with { Type = OneIn(10) ? Any(1) : Change(member.Type) },
    };

    private Spec Change(Spec type) => type switch
    {
        ListSpec { Item: not ObjectSpec } list when !OneIn(3) => list with { Definition = Pick(s_lists) },
        ListSpec { Item: ObjectSpec item } list => list with { Item = Change(item) },
        ListSpec list => list with { Item = list.Item is EnumSpec choice ? Change(choice) : new ScalarSpec(Pick(s_scalars[..^1])) },
        MapSpec map => OneIn(2) ? map with { Key = map.Key is EnumSpec key ? Change(key) : Key() } : map with { Item = Change(map.Item) },
        EnumSpec choice => OneIn(5) ? new ScalarSpec(Pick([typeof(int), typeof(short), typeof(string)])) : Change(choice),
        ObjectSpec inner => OneIn(3) ? inner with { IsStruct = !inner.IsStruct } : Change(inner),
        FamilySpec family => Change(family),
        _ => OneIn(6) ? Enum() : new ScalarSpec(Pick(s_scalars)),
    };

    private EnumSpec Change(EnumSpec type)
    {
        var (constants, one, next) = (type.Constants, Pick(type.Constants), type.Constants.Max(each => each.Number) + 1);
        return random.Next(6) switch
        {
            0 => type with { Constants = [(++_ids, $"C{_ids}", 0), .. constants.Select(each => each with { Number = each.Number + 1 })] },
            1 when constants.Count > 1 => type with { Constants = constants.Remove(one) },
            2 => type with { Constants = constants.Replace(one, one with { Name = $"C{++_ids}" }) },
            3 => type with { Constants = constants.Replace(one, one with { Number = next }) },
            4 => new(constants.Add((++_ids, $"C{_ids}", next + uint.MaxValue)), typeof(long)),
            _ => type with { Constants = constants.Add((++_ids, $"C{_ids}", next)) },
        };
    }

    private FamilySpec Change(FamilySpec type)
    {
        var (variants, first, last) = (type.Variants, type.Variants[0], type.Variants[^1]);
        var other = first.Discriminator is int number ? $"{number}" : (object)int.Parse((string)first.Discriminator, provider: null);
        return random.Next(6) switch
        {
            0 => type with { IsAbstract = !type.IsAbstract },
            1 when variants.Count > 1 => type with { Variants = variants.Remove(first) },
            2 => type with { Variants = variants.SetItem(0, first with { Discriminator = other }) },
            3 when variants.Count > 1 => type with
            {
                Variants = variants.Replace(first, first with { Discriminator = last.Discriminator })
                    .Replace(last, last with { Discriminator = first.Discriminator }),
            },
            4 => type with { Variants = variants.SetItem(0, first with { Type = Change(first.Type) }) },
            _ => type with { Variants = variants.Add(Variant()) },
        };
    }

    /// <summary>A change that is compatible on its own. After a rename with any other, nothing shows that it is the same member.</summary>
    private MemberSpec Widen(MemberSpec member) => member with
    {
        Style = MemberStyle.Property,
        IsNullable = member.IsNullable || OneIn(2),
        Type = member.Type switch
        {
            ScalarSpec { Type.Name: "Byte" or "Int16" or "Int32" or "UInt32" } => new ScalarSpec(Pick([typeof(decimal), typeof(double)])),
            ScalarSpec { Type.Name: "Guid" or "DateTime" or "DateOnly" or "TimeSpan" } => new ScalarSpec(typeof(string)),
            EnumSpec => new ScalarSpec(member.Converter == 0 ? typeof(long) : typeof(string)),
            ObjectSpec => new ObjectSpec([]),
            var same => same,
        },
    };

    private bool OneIn(int count) => random.Next(count) == 0;

    private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];
}
