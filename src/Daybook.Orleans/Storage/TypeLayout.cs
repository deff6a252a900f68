using System.Collections.Concurrent;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;

namespace Daybook.Orleans.Storage;

/// <summary>Looks at the fields of types that were not written for Daybook, whatever serializer stores them.</summary>
internal static class TypeLayout
{
    private const int MaxTypes = 1000;
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, Field[]> s_fields = new();
    private static readonly ConcurrentDictionary<Type, string[]> s_members = new();
    private static readonly ConcurrentDictionary<Type, bool> s_personal = new();
    private static readonly ConcurrentDictionary<Type, string?> s_marks = new();

    /// <summary>The fields of a type and of its bases.</summary>
    public static Field[] FieldsOf(Type type) => s_fields.GetOrAdd(type, static type =>
        [.. type.GetFields(Declared).Select(field => new Field(field)), .. type.BaseType is { } parent ? FieldsOf(parent) : []]);

    public static bool IsOfFramework(Type type) =>
        type.Namespace is { } name && (name == "System" || name.StartsWith("System.", StringComparison.Ordinal));

    /// <summary>Changes when a member is added, removed, renamed or given another type or number: in a type that a value holds, or in one
    /// that such a type declares.</summary>
    public static string HashOf(object value)
    {
        var members = ValueShape.TypesIn(value).SelectMany(MembersOf).Distinct();
        var text = string.Join('\n', members.Order(StringComparer.Ordinal).Prepend($"{value.GetType()}"));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 8);
    }

    /// <summary>Whether a type, or a type that it declares, has a member that is marked as personal data.</summary>
    public static bool HasPersonalData(Type type) => s_personal.GetOrAdd(type, static type => Reachable(type).Any(part =>
        part.GetProperties().Concat<ICustomAttributeProvider>(part.GetConstructors().SelectMany(made => made.GetParameters()))
            .Any(member => member.IsDefined(typeof(PersonalDataAttribute), inherit: true))));

    /// <summary>The same with the marks of base classes, interfaces and members that are not public.</summary>
    public static bool MayHavePersonalData(Type type) => MarkIn(type) is not null;

    /// <summary>A marked member of a type that a value holds, or of one that such a type declares; null if there is none.</summary>
    public static string? PersonalMemberIn(object value) =>
        ValueShape.TypesIn(value).Select(MarkIn).FirstOrDefault(mark => mark is not null);

    private static string? MarkIn(Type type) =>
        s_marks.GetOrAdd(type, static type => Reachable(type).Select(MarkOf).FirstOrDefault(mark => mark is not null));

    private static string? MarkOf(Type type)
    {
        const BindingFlags all = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;
        var name = type.GetProperties(all).FirstOrDefault(IsMarked)?.Name
            ?? type.GetConstructors(all).SelectMany(made => made.GetParameters()).FirstOrDefault(IsMarked)?.Name;
        return name is not null ? $"{type}.{name}"
            : type.GetInterfaces().Append(type.BaseType).OfType<Type>().Select(MarkOf).FirstOrDefault(mark => mark is not null);

        static bool IsMarked(ICustomAttributeProvider member) => member.IsDefined(typeof(PersonalDataAttribute), inherit: true);
    }

    private static string[] MembersOf(Type type) => s_members.GetOrAdd(type, static type => [.. Reachable(type).SelectMany(part =>
        part.IsEnum ? Enum.GetNames(part).Select(name => $"{part} {name} {Enum.Format(part, Enum.Parse(part, name), "D")}")
            : FieldsOf(part).Select(field => $"{part} {field.Name} {field.Info.FieldType}"))]);

    /// <summary>The application's types among the members of a type. A generic type can declare new ones without end.</summary>
    private static IEnumerable<Type> Reachable(Type root)
    {
        var seen = new VisitedMembers(MaxTypes);
        var next = new Queue<Type>([root]);
        while (next.TryDequeue(out var type))
        {
            if (!seen.Add(type))
                continue;
            var isOwn = !type.IsArray && !IsOfFramework(type);
            Type[] parts = type.IsArray ? [type.GetElementType()!] : type.GenericTypeArguments;
            foreach (var part in isOwn ? parts.Concat(FieldsOf(type).Select(field => field.Info.FieldType)) : parts)
                next.Enqueue(part);
            if (isOwn)
                yield return type;
        }
    }

    /// <summary>A field, or the property that the compiler has made it for.</summary>
    internal sealed class Field
    {
        public Field(FieldInfo info)
        {
            var end = info.Name.IndexOf('>', StringComparison.Ordinal);
            (Info, Name) = (info, end > 0 ? info.Name[1..end] : info.Name);
            var property = end > 0 ? Array.Find(info.DeclaringType!.GetProperties(Declared), found => found.Name == Name) : null;
            IsOfFramework = TypeLayout.IsOfFramework(info.DeclaringType!);
            IsLeftOut = info.CustomAttributes.Concat(property?.CustomAttributes ?? []).Select(mark => mark.AttributeType.Name)
                .Any(mark => mark == nameof(NonSerializedAttribute) || mark.Contains("Ignore", StringComparison.Ordinal));
        }

        public FieldInfo Info { get; }

        public string Name { get; }

        public bool IsOfFramework { get; }

        /// <summary>Whether an attribute of any serializer says that it is not stored.</summary>
        public bool IsLeftOut { get; }
    }
}
