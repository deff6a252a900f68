using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Records through which other aggregates the timers of a command can be reached. Earlier releases store it like any header, so
/// it needs no level. The layout is in docs/internals/journal-format.md.</summary>
internal static class CandidatesHeader
{
    public const string Name = "daybook.timer-candidates";

    public static string Add(string? header, AggregateModel holder, AggregateModel candidate, string timer) =>
        Has(header, holder, candidate, timer) ? header! : $"{header} {EntryOf(holder, candidate, timer)}".TrimStart();

    public static bool Has(string? header, AggregateModel holder, AggregateModel candidate, string timer) =>
        header?.Contains(EntryOf(holder, candidate, timer), StringComparison.Ordinal) == true;

    /// <returns>Null if no other header is left.</returns>
    public static IReadOnlyDictionary<string, string>? Remove(IReadOnlyDictionary<string, string>? headers)
    {
        if (headers?.ContainsKey(Name) != true)
            return headers;
        return headers.Count == 1 ? null : headers.Where(each => each.Key != Name).ToDictionary(StringComparer.Ordinal);
    }

    private static string EntryOf(AggregateModel holder, AggregateModel candidate, string timer) =>
        $"{NameBasedId.Of(Name, holder.Category, candidate.Category, timer):N}";
}
