using System.Text.Json;

namespace Daybook.Core.Model;

/// <summary>Values that a shape could have stored. No description tells what a converter reads, so it is tried on them.</summary>
internal static class Samples
{
    private const int MaxDepth = 4;
    private const int MaxChars = 500;

    /// <summary>
    /// Has a converter write fixed values. A sample is kept only if it reads back as its value and is the same twice, so that neither a
    /// clock nor a random number can make unchanged code fail on it later.
    /// </summary>
    public static List<ValueSample>? WrittenBy(ShapeSource source)
    {
        if (ShapeSource.Try(() => ValueLayout.Of(source.Type)) is not { } layout)
            return null;
        var samples = new List<ValueSample>();
        foreach (var value in Enumerable.Range(0, ValueLayout.Count).Select(layout.TryMake).OfType<object>())
        {
            if (source.TryWrite(value) is { Length: <= MaxChars } json && json == source.TryWrite(value)
                && layout.MeaningOf(value) is { } meaning && source.TryRead(json) is { } read && layout.MeaningOf(read) == meaning)
                samples.Add(new(json, meaning));
        }
        return samples.Count == 0 ? null : [.. samples.Distinct()];
    }

    /// <summary>The samples of a recorded shape; none for a converter about which nothing is known.</summary>
    public static List<ValueSample> Of(Shape stored) => stored switch
    {
        { Kind: ShapeKind.Enum } => stored.Constants.ConvertAll(constant => new ValueSample(JsonOf(constant))),
        { Kind: not ShapeKind.Named } => [new(Example(stored, isFull: true))],
        { IsOpaque: false } => OfScalar(stored),
        { Facts.Samples: { } samples } => samples,
        { Name: "Object" or "JsonElement" or "JsonNode" or "JsonDocument" } => [new("7"), new("\"a\""), new("[7]"), new("{}")],
        _ => [],
    };

    /// <summary>The JSON of one value.</summary>
    /// <param name="shape">Its shape.</param>
    /// <param name="isFull">False to leave out all that is optional.</param>
    public static string Example(Shape shape, bool isFull) => Example(shape, isFull, depth: 0, new());

    private static string Example(Shape shape, bool isFull, int depth, WalkBudget budget)
    {
        string Inner(Shape inner) => Example(inner, isFull, depth + 1, budget);
        return shape.Kind switch
        {
            ShapeKind.Nullable => Example(shape.Item!, isFull, depth, budget),
            ShapeKind.List when shape.Facts is { Base64: true } => "\"AQID\"",
            ShapeKind.List => isFull && depth < MaxDepth ? $"[{Inner(shape.Item!)}]" : "[]",
            ShapeKind.Map => "{}",
            ShapeKind.Object when depth < MaxDepth && budget.TrySpend() => $"{{{string.Join(',', Members(shape, isFull, Inner))}}}",
            ShapeKind.Object => "null",
            _ => Of(shape).FirstOrDefault()?.Json ?? "null",
        };
    }

    public static string Quote(string text) => $"\"{JsonEncodedText.Encode(text)}\"";

    public static string JsonOf(ShapeConstant constant) => constant.Text is null ? constant.Stored : Quote(constant.Text);

    private static IEnumerable<string> Members(Shape shape, bool isFull, Func<Shape, string> example)
    {
        if (shape is { IsAbstract: true, Variants: [var variant, ..] })
        {
            yield return $"{Quote(shape.Discriminator)}:{(variant.Facts is { Numbered: true } ? variant.Name : Quote(variant.Name))}";
            shape = variant.Shape;
        }
        foreach (var member in shape.Members.Where(member => isFull || !member.IsOptional))
            yield return $"{Quote(member.Name)}:{example(member.Shape)}";
    }

    private static List<ValueSample> OfScalar(Shape stored)
    {
        var layout = ValueLayout.OfScalar(stored.Name);
        var isBare = stored.Name == "bool" || (Scalars.IsNumber(stored.Name) && stored.Facts is not { Quoted: true });
        var texts = Enumerable.Range(0, ValueLayout.Count).Select(number => ValueLayout.TextOf(layout.TryMake(number)));
        return [.. texts.Select(text => new ValueSample(isBare ? text : Quote(text), text))];
    }
}
