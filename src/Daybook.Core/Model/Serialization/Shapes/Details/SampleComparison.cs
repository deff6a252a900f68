using System.Text;

namespace Daybook.Core.Model;

/// <summary>Has the running code read the samples of a stored shape, wherever a converter or an enum is involved.</summary>
internal static class SampleComparison
{
    /// <returns>Null if all samples keep their meaning, or if the code is a recorded shape, which cannot read.</returns>
    public static ShapeChange? Of(Shape stored, Shape code, string path)
    {
        if (code.Source is not { Contract: not null } source)
            return null;
        if (stored.Kind == ShapeKind.Enum)
            return OfEnum(stored, code, source, path);
        if (!stored.IsOpaque && !code.IsOpaque && code.Kind != ShapeKind.Enum)
            return null;
        var samples = Samples.Of(stored);
        if (samples.Count == 0 && stored.Facts is not null && !code.IsOpaque)
            return new ShapeChange(ShapeEffect.Member,
                $"{ShapeChange.Where(path)} was written by a converter, and would be read without one. Keep the converter.")
                .Showing(stored, ShapeSign.Value);
        var layout = code.Kind == ShapeKind.Enum && !stored.IsOpaque ? null : ShapeSource.Try(() => ValueLayout.Of(source.Type));
        return samples.Select(sample => Misreading(sample, code, layout, path))
            .FirstOrDefault(change => change is not null)?.Showing(stored, ShapeSign.Value);
    }

    /// <param name="sample">The stored value.</param>
    /// <param name="code">Reads it.</param>
    /// <param name="layout">That of the code; null to try only whether it reads the sample.</param>
    /// <param name="path">Where the value is.</param>
    private static ShapeChange? Misreading(ValueSample sample, Shape code, ValueLayout? layout, string path)
    {
        if (code.Source!.TryRead(sample.Json) is not { } value)
            return Unreadable(path, sample.Json);
        if (sample.Meaning is not null && layout?.MeaningOf(value) is { } meaning && !Agree(sample.Meaning, meaning))
            return new(ShapeEffect.Misread,
                $"{ShapeChange.Where(path)} stores {sample.Meaning} as {sample.Json}, which would be read as {meaning}. Keep the way " +
                "in which it is converted.");
        return BodyCheck.Loss(code, Encoding.UTF8.GetBytes(sample.Json)) is null ? null : Unreadable(path, sample.Json);
    }

    /// <summary>A type may gain or lose members.</summary>
    private static bool Agree(string one, string other) =>
        one.Split(' ').ToHashSet() is var values && (values.IsSubsetOf(other.Split(' ')) || values.IsSupersetOf(other.Split(' ')));

    /// <summary>Skips what the code writes itself, and the names that it has dropped, which <see cref="EnumComparison"/> reports.</summary>
    private static ShapeChange? OfEnum(Shape stored, Shape code, ShapeSource source, string path)
    {
        var failing = stored.Constants.Find(constant => !code.Constants.Exists(now => Samples.JsonOf(now) == Samples.JsonOf(constant))
            && source.TryRead(Samples.JsonOf(constant)) is null
            && (constant.Text is null || code.Kind != ShapeKind.Enum
                || code.Constants.Exists(now => constant.Text.Equals(now.Text, StringComparison.OrdinalIgnoreCase))));
        return failing is null ? null : Unreadable(path, Samples.JsonOf(failing)).Showing(stored, ShapeSign.Unfit, code: code);
    }

    private static ShapeChange Unreadable(string path, string json) => new(ShapeEffect.Member,
        $"{ShapeChange.Where(path)} may be stored as {json}, which it cannot read. Keep its type and converter, or use a converter that " +
        "also reads the stored form.");
}
