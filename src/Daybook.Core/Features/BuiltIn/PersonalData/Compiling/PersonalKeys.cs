using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds members that are marked as personal and are also the key of an aggregate. A key is part of a stream's name, which is
/// never encrypted.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class PersonalKeys
{
    public static ExposedMember[] In(IEnumerable<Type> events, IEnumerable<CommandBinding> commands) =>
        [.. events.SelectMany(OfEvent), .. commands.SelectMany(OfCommand)];

    public static IEnumerable<ExposedMember> OfEvent(Type type) =>
        from personal in PropertyMarks.In<PersonalDataAttribute>(type)
        let name = personal.Property.Name
        from tag in PropertyMarks.In<TagAttribute>(type).Where(tagged => tagged.Property.Name == name)
            .SelectMany(tagged => tagged.Marks)
            .Concat(type.GetCustomAttributes<TagAttribute>().Where(joined => joined.Properties.Contains(name)))
        select new ExposedMember($"{type}.{name}", [tag.Category ?? AggregateModel.KebabCase(name)]);

    private static IEnumerable<ExposedMember> OfCommand(CommandBinding command) =>
        from personal in PropertyMarks.In<PersonalDataAttribute>(command.CommandType)
        where command.KeyProperties.Contains(personal.Property.Name)
        select new ExposedMember($"{command.CommandType}.{personal.Property.Name}", [.. command.Aggregates.Select(one => one.Category)]);
}
