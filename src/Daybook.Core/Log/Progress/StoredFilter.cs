using System.Text.RegularExpressions;

namespace Daybook.Core.Log;

/// <summary>The filter of a named subscription. Every release stores it as text, whose format only this type knows.</summary>
internal sealed partial record StoredFilter(string? StreamPrefix, string? Tenant, string? Group, string[]? Types, int? Partition)
{
    /// <returns>Null for any text that <see cref="ToString"/> does not write.</returns>
    public static StoredFilter? Parse(string text)
    {
        var match = Format().Match(text);
        return match.Success ? new(Part(1), Part(2), Part(3), Part(4)?.Split("', '"), int.TryParse(Part(5), out var one) ? one : null)
            : null;

        string? Part(int number) => match.Groups[number] is { Success: true } part ? part.Value : null;
    }

    /// <summary>The same for equal filters. A prefix includes its tenant.</summary>
    public override string ToString() =>
        (StreamPrefix is not null ? $"streams '{StreamPrefix}…'" : Tenant is null ? "all streams" : $"streams of tenant '{Tenant}'")
        + (Group is null ? "" : $" in group '{Group}'")
        + (Types is null ? "" : $", types '{string.Join("', '", Types.Order(StringComparer.Ordinal))}'")
        + (Partition is null ? "" : $", partition {Partition}");

    [GeneratedRegex(@"^(?:all streams|streams '(.*?)…'|streams of tenant '(.*?)')(?: in group '(.*?)')?(?:, types '(.*)')?"
        + @"(?:, partition (\d+))?\z", RegexOptions.Singleline)]
    private static partial Regex Format();
}
