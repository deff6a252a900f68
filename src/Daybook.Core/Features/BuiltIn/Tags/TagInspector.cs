using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds the tags of event types by reflection.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class TagInspector
{
    private static readonly MethodInfo s_readerOf = typeof(TagInspector)
        .GetMethod(nameof(ReaderOf), BindingFlags.NonPublic | BindingFlags.Static)!;

    /// <summary>The tags of an event type, those of its properties first.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one does not state what makes its key.</exception>
    public static IEnumerable<DeclaredTag> Of(Type type)
    {
        foreach (var (property, marks) in PropertyMarks.In<TagAttribute>(type))
        {
            foreach (var mark in marks)
                yield return TagOf(type, property, mark);
        }
        foreach (var mark in type.GetCustomAttributes<TagAttribute>())
        {
            if (mark.Category is null || mark.Properties.Count == 0)
                throw DeclaredTag.Wrong(type,
                    "its own [Tag] names no properties; write [Tag(\"category\", \"Property\", …)], or mark the property");
            yield return TagOf(type, mark.Category, [.. mark.Properties.Select(name => PropertyOf(type, name))]);
        }
    }

    /// <summary>Finds the state type of a tag beside the event type; null when there is none.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there are several.</exception>
    public static Type? StateOf(Type @event, string category)
    {
        var named = Array.FindAll(@event.Assembly.GetTypes(), type => type is { IsClass: true, ContainsGenericParameters: false }
            && EventTypes.IsVisible(type) && AggregateModel.CategoryOf(type) == category);
        var found = Array.FindAll(named, type => type.GetMethods(BindingFlags.Public | BindingFlags.Static)
            .Any(method => method.Name == "Create" && method.ReturnType == type));
        if (found is [])
            found = Array.FindAll(named, type => new FoldForms(type).IsState);
        return found.Length < 2
            ? found.FirstOrDefault()
            : throw DeclaredTag.Wrong(@event,
                $"{found.Length} states have the category '{category}': {string.Join(", ", found.AsEnumerable())}; register " +
                "one with AddAggregate");
    }

    private static DeclaredTag TagOf(Type type, PropertyInfo property, TagAttribute mark)
    {
        var tag = TagOf(type, mark.Category ?? AggregateModel.KebabCase(property.Name), [property]) with
        {
            IsIndirect = !PropertyMarks.Direct<TagAttribute>(property).Contains(mark),
        };
        if (mark.Properties.Count == 0)
            return tag;
        var wrong = DeclaredTag.Wrong(type,
            $"the [Tag] of '{property.Name}' names properties; put it on the event itself, or omit the property names");
        return tag.IsIndirect ? tag with { ReaderFor = _ => throw wrong } : throw wrong;
    }

    private static DeclaredTag TagOf(Type type, string category, PropertyInfo[] properties) => new(category, properties.Length, aggregate =>
        (TagReader)s_readerOf.MakeGenericMethod(type).Invoke(null, BindingFlags.DoNotWrapExceptions, null, [properties, aggregate], null)!);

    private static TagReader ReaderOf<TEvent>(PropertyInfo[] properties, AggregateModel aggregate)
        where TEvent : notnull
    {
        var nullability = new NullabilityInfoContext();
        var isRequired = !properties.Any(property => nullability.Create(property).ReadState == NullabilityState.Nullable);
        var slot = properties is [var only] && ElementOf(Nullable.GetUnderlyingType(only.PropertyType) ?? only.PropertyType) is { } element
            ? SlotCompiler<TEvent>.Many(only, element, typeof(object), aggregate, isRequired)
            : SlotCompiler<TEvent>.Joined(properties, aggregate, isRequired);
        return TagReader.Of(aggregate, properties.Length, slot);
    }

    /// <summary>What a list holds; null for what is no list.</summary>
    private static Type? ElementOf(Type type) => type == typeof(string) ? null : type.GetInterfaces().Append(type)
        .FirstOrDefault(i => i.IsGenericType && i.GetGenericTypeDefinition() == typeof(IEnumerable<>))?.GetGenericArguments()[0];

    private static PropertyInfo PropertyOf(Type type, string name) =>
        type.GetProperty(name, BindingFlags.Public | BindingFlags.Instance)
        ?? throw DeclaredTag.Wrong(type, $"its [Tag] names '{name}', which is not one of its public properties");
}
