using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Model;

/// <summary>The facts of a shape as they are recorded, by path. A part whose facts are all unset is left out.</summary>
internal sealed class ShapeDetails
{
    public Dictionary<string, ValueFacts>? Values { get; set; }

    public Dictionary<string, MemberFacts>? Members { get; set; }

    /// <summary>Writes the facts of an inspected shape as JSON on one line.</summary>
    public static string Of(Shape shape)
    {
        var details = new ShapeDetails();
        foreach (var (path, part) in PartsOf(shape, "", []))
        {
            if (part.Facts is { } facts && facts != new ValueFacts())
                (details.Values ??= [])[path] = facts;
            foreach (var (at, member) in MembersOf(part, path).Where(each => each.Member.Facts != new MemberFacts()))
                (details.Members ??= [])[at] = member.Facts!;
        }
        return JsonSerializer.Serialize(details, ShapeDetailsJson.Default.ShapeDetails);
    }

    /// <summary>Gives a parsed shape its recorded facts.</summary>
    /// <returns>False if they are damaged.</returns>
    public static bool TryApply(string json, Shape shape)
    {
        if (ShapeSource.Try(() => JsonSerializer.Deserialize(json, ShapeDetailsJson.Default.ShapeDetails)) is not { } details)
            return false;
        foreach (var (path, part) in PartsOf(shape, "", []))
        {
            var facts = part.Facts = details.Values?.GetValueOrDefault(path) ?? new();
            if (facts.Samples?.Exists(sample => sample?.Json is null) == true || facts.Computed?.ContainsValue(null!) == true)
                return false;
            (part.IsStruct, part.IsAbstract) = (facts.Struct, facts.Abstract);
            foreach (var (at, member) in MembersOf(part, path))
            {
                var known = member.Facts = details.Members?.GetValueOrDefault(at) ?? new();
                (member.CodeName, member.IsOptional, member.IsRequired) = (known.Code ?? member.Name, known.Optional, known.Required);
            }
        }
        return true;
    }

    /// <summary>An object that appears several times has the path of its first appearance in the text.</summary>
    private static IEnumerable<(string Path, Shape Part)> PartsOf(Shape shape, string path, HashSet<Shape> seen)
    {
        shape = shape.Underlying;
        if (!seen.Add(shape))
            yield break;
        yield return (path, shape);
        var inner = MembersOf(shape, path).Select(each => (each.Path, (Shape?)each.Member.Shape))
            .Append(($"{path}/[key]", shape.Key)).Append(($"{path}/[]", shape.Item));
        foreach (var (at, part) in inner)
        {
            foreach (var found in part is null ? [] : PartsOf(part, at, seen))
                yield return found;
        }
    }

    private static IEnumerable<(string Path, ShapeMember Member)> MembersOf(Shape shape, string path) =>
        Ordered(shape.Members).Select(member => ($"{path}/{ShapeText.Quoted(member.Name)}", member))
            .Concat(Ordered(shape.Variants).Select(variant => ($"{path}/({ShapeText.Quoted(variant.Name)})", variant)));

    private static IEnumerable<ShapeMember> Ordered(List<ShapeMember> members) =>
        members.OrderBy(member => member.Name, StringComparer.Ordinal);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(ShapeDetails))]
internal sealed partial class ShapeDetailsJson : JsonSerializerContext;
