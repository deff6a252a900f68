using System.Globalization;

namespace Daybook.Core.Features;

/// <summary>Puts what a dry run has found into words.</summary>
internal static class FindingTexts
{
    public static string Of(Finding found) => found switch
    {
        { Place: Place.Unreadable } =>
            "Encrypted data could not be searched, because the key store lacks its key. Restore the key before you redact.",
        { Where: "" } => string.Create(CultureInfo.InvariantCulture,
            $"{PluralOf(found.Place)}{(found.IsChanged ? "" : " with an old value that are not listed")}: {found.More}."),
        { Treatment: Treatment.Doubtful } => Doubtful(found.Place, found.Where, VersionsOf(found)),
        { Place: Place.Feature, IsChanged: true } => string.Create(CultureInfo.InvariantCulture, $"{found.Where}: {found.More}."),
        { Place: Place.Feature } => found.Where,
        { IsChanged: true } => $"The command of the timer in version {VersionsOf(found)} of '{found.Where}'.",
        _ => Remains(found.Place, found.Where, VersionsOf(found)),
    };

    public static string Doubtful(Place place, string where, string versions = "") => place switch
    {
        Place.Timer => $"The command of the timer in version {versions} of '{where}'.",
        Place.State => $"The stored state of '{where}'.",
        Place.Result => $"The result of command {where}.",
        Place.Rejection => $"The rejection of command {where}.",
        Place.Letter => $"The error of the dead letter or parked event of version {versions} of '{where}'.",
        _ => $"A queued command for '{where}', or its error.",
    };

    private static string Remains(Place place, string where, string versions) => place switch
    {
        Place.Event => $"Version {versions} of '{where}' has an old value in a field that is not named.",
        Place.PersonalData => $"Version {versions} of '{where}' has an old value in its personal data, until its subject is forgotten.",
        Place.Metadata => $"Version {versions} of '{where}' has an old value in its correlation id or headers.",
        Place.Name => $"The name of the stream '{where}' contains an old value.",
        Place.Timer => $"Version {versions} of '{where}' is a timer with an old value, which it sends if it is pending.",
        Place.State => $"The stored state of '{where}' has an old value.",
        Place.Result => $"The result of command {where} has an old value.",
        Place.Rejection => $"The rejection of command {where} has an old value.",
        Place.Letter => $"The dead letter or parked event of version {versions} of '{where}' has an old value in its error.",
        _ => $"The record of command {where} has an old value in its correlation id or headers.",
    };

    private static string PluralOf(Place place) => place switch
    {
        Place.Event => "Events",
        Place.PersonalData => "Encrypted events",
        Place.Metadata => "Headers of events",
        Place.Name => "Names of streams",
        Place.Timer => "Commands of timers",
        Place.State => "Stored states",
        Place.Result => "Results of commands",
        Place.Rejection => "Rejections",
        Place.Letter => "Dead letters and parked events",
        Place.Feature => "Other places",
        _ => "Records of commands",
    };

    private static string VersionsOf(Finding found) =>
        string.Join(", ", found.Versions) + (found.More > 0 ? string.Create(CultureInfo.InvariantCulture, $" and {found.More} more") : "");
}
