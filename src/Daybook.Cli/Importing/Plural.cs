using System.Globalization;

namespace Daybook.Cli.Importing;

/// <summary>A number with its noun, such as "1 event" or "1,200 events".</summary>
internal static class Plural
{
    public static string Of(long count, string noun) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    /// <summary>With the form of a verb that agrees, such as "1 event was".</summary>
    public static string Of(long count, string noun, string singular, string plural) =>
        $"{Of(count, noun)} {(count == 1 ? singular : plural)}";
}
