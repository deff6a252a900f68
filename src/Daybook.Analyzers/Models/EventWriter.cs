using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Analyzers.Models;

/// <summary>Writes the registration of event types: see EventTypes and TagInspector in Daybook.Core.</summary>
internal sealed class EventWriter(Findings findings, StoredTypes stored, KeyWriter keys)
{
    private const string TagMark = "TagAttribute";
    private const string PersonalMark = "PersonalDataAttribute";

    private readonly HashSet<ITypeSymbol> _seen = new(SymbolEqualityComparer.Default);

    /// <summary>The events that were written.</summary>
    public IEnumerable<INamedTypeSymbol> All => _seen.OfType<INamedTypeSymbol>();

    /// <summary>Writes the event type that a method takes, and those that derive from it.</summary>
    public void AddFolded(ITypeSymbol parameter)
    {
        foreach (var type in EventSymbols.DerivedFrom(parameter)
            .Concat(EventSymbols.IsEvent(parameter) ? [(INamedTypeSymbol)parameter] : []))
            Add(type);
    }

    /// <summary>Writes an event type, once.</summary>
    public void Add(INamedTypeSymbol type)
    {
        if (!_seen.Add(type))
            return;
        CheckPersonalData(type);
        var mark = type.Marks("EventTypeAttribute").First();
        var changesState = mark.NamedArguments.All(argument => argument.Key != "ChangesState" || argument.Value.Value is true);
        var name = SymbolDisplay.FormatLiteral(mark.ConstructorArguments[0].Value as string ?? "", quote: true);
        var tags = string.Concat(TagsOf(type).OfType<string>().Select(tag => $", {tag}"));
        findings.Write($"model.AddEvent<{Symbols.CodeOf(type)}>({name}, changesState: {Text(changesState)}, " +
            $"isIdentity: {Text(stored.AreIdentical(type))}{tags});");
    }

    /// <summary>The categories of the aggregates that an event is tagged with.</summary>
    public static IEnumerable<string> CategoriesOf(INamedTypeSymbol type) => Symbols.PropertiesOf(type)
        .SelectMany(property => Symbols.MarksOf(type, property, TagMark)
            .Select(mark => mark.ConstructorArguments[0].Value as string ?? StateWriter.Kebab(property.Name)))
        .Concat(Symbols.Inherited(type).SelectMany(each => each.Marks(TagMark)).Select(mark => mark.ConstructorArguments[0].Value)
            .OfType<string>());

    private void CheckPersonalData(INamedTypeSymbol type)
    {
        const string Cure = "encrypting personal data requires reflection; register this project with AddHandlersFrom<T>";
        if (Symbols.PropertiesOf(type).FirstOrDefault(each => Symbols.DirectMarksOf(each, PersonalMark).Any()) is { } personal)
            findings.Refuse(personal, Cure);
        else if (Symbols.SitesOf(type).Any(site => site.Has(PersonalMark)))
            findings.Write($"model.HasPersonalData<{Symbols.CodeOf(type)}>();");
    }

    private IEnumerable<string?> TagsOf(INamedTypeSymbol type)
    {
        foreach (var property in Symbols.PropertiesOf(type))
        {
            foreach (var mark in Symbols.MarksOf(type, property, TagMark))
            {
                yield return Symbols.DirectMarksOf(property, TagMark).Contains(mark) ? TagOn(type, property, mark)
                    : $"{TagOn(type, property, mark)}.Indirect()";
            }
        }
        foreach (var mark in type.Marks(TagMark))
            yield return TagOn(type, mark);
        foreach (var mark in Symbols.Inherited(type).Skip(1).SelectMany(each => each.Marks(TagMark)))
            yield return TagOn(type, mark) is { } tag ? $"{tag}.Indirect()" : null;
    }

    private string TagOn(INamedTypeSymbol type, IPropertySymbol property, AttributeData mark)
    {
        if (mark.ConstructorArguments[1].Values.Length > 0)
            findings.Refuse(property, "its [Tag] names properties; put it on the event itself, or leave them out");
        return Tag(type, mark.ConstructorArguments[0].Value as string ?? StateWriter.Kebab(property.Name), [property]);
    }

    private string? TagOn(INamedTypeSymbol type, AttributeData mark)
    {
        var names = mark.ConstructorArguments[1].Values.Select(value => value.Value as string).ToArray();
        var properties = names.Select(name => Symbols.PropertiesOf(type).FirstOrDefault(property => property.Name == name))
            .OfType<IPropertySymbol>().ToArray();
        if (mark.ConstructorArguments[0].Value is string category && properties.Length == names.Length && names.Length > 0)
            return Tag(type, category, properties);
        findings.Refuse(type,
            "its own [Tag] does not name a category and public properties; write [Tag(\"category\", \"Property\", …)], or mark " +
            "the property");
        return null;
    }

    private string Tag(INamedTypeSymbol type, string category, IPropertySymbol[] properties)
    {
        var isRequired = properties.All(property => property.NullableAnnotation != NullableAnnotation.Annotated);
        var only = properties[0].Type;
        var key = properties.Length == 1 && only.SpecialType != SpecialType.System_String
            && Symbols.ItemOf(Symbols.UnderlyingOf(only) ?? only) is { } item
            ? keys.List(type, properties[0], item, "object")
            : keys.Of(type, properties);
        return $"new global::Daybook.Generated.ModelTag<{Symbols.CodeOf(type)}>(\"{category}\", {key}, isRequired: {Text(isRequired)})";
    }

    private static string Text(bool value) => value ? "true" : "false";
}
