using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>
/// Expected versions that allow a set of versions, as HTTP's preconditions do. Between processes the set travels as a header, next to a
/// version that no stream reaches. An owner of an earlier release therefore reports a conflict instead of ignoring the condition.
/// </summary>
internal static class VersionConditions
{
    private const string Header = "daybook.expected";

    /// <summary>Allows exactly these versions.</summary>
    public static ExpectedVersion OneOf(IReadOnlyCollection<long> versions) =>
        versions.Count == 1 ? ExpectedVersion.Exactly(new StreamVersion(versions.First())) : new(ListOf(versions));

    /// <summary>Allows all versions but these.</summary>
    public static ExpectedVersion NoneOf(IReadOnlyCollection<long> versions) =>
        versions.Count == 0 ? ExpectedVersion.Any : new($"!{ListOf(versions)}");

    /// <summary>The header with which a request is sent to another process.</summary>
    public static CommandHeader Pack(CommandHeader header, ExpectedVersion expected) =>
        expected.Set is { } set ? header with { Options = header.Options.With(Header, set) } : header;

    /// <summary>Undoes <see cref="Pack"/>.</summary>
    public static CommandHeader Unpack(CommandHeader header, ref ExpectedVersion expected)
    {
        if (expected.Named?.Value != ExpectedVersion.Unreachable || header.Options.Headers is not { } all
            || !all.TryGetValue(Header, out var set))
            return header;
        expected = new ExpectedVersion(set);
        var others = all.Where(other => other.Key != Header).ToDictionary();
        return header with { Options = header.Options with { Headers = others.Count > 0 ? others : null } };
    }

    private static string ListOf(IEnumerable<long> versions) => $",{string.Join(',', versions.Select(each => new StreamVersion(each)))},";
}
