using System.CommandLine;
using Daybook.Tiering;
using Daybook.Tiering.Azure;
using Daybook.Tiering.S3;

namespace Daybook.Cli.Books;

/// <summary>
/// The places of under-stores and backups, as words of a command name them: a folder, <c>s3://BUCKET</c> or <c>azure://CONTAINER</c>, with
/// <c>encrypted:</c> before it where the objects are encrypted.
/// </summary>
internal static class UnderPlace
{
    private const string S3 = "s3://";
    private const string Azure = "azure://";
    private const string Encrypted = "encrypted:";
    private const string AzureAccount = "AZURE_STORAGE_CONNECTION_STRING";

    /// <summary>The under-store of a book with tiers.</summary>
    public static Option<string?> Option() =>
        new("--under") { HelpName = "PLACE",
            Description = "The under-store of a book with tiers: a folder, s3://BUCKET or azure://CONTAINER." };

    /// <summary>A place that is only read: a folder that does not exist was mistyped or is not mounted.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such folder,
    /// or something about the service is missing.</exception>
    public static IUnderStore Existing(string place) =>
        place.StartsWith(Encrypted, StringComparison.Ordinal) ? Under.Encrypted(Existing(place[Encrypted.Length..]), UnderKeys.Read(place))
        : place.Contains("://", StringComparison.Ordinal) || Directory.Exists(place) ? Open(place)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"Folder '{Path.GetFullPath(place)}' does not exist. Mount it, or specify another one.");

    /// <summary>A place that is written; a folder is made.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: something about the service is missing.</exception>
    public static IUnderStore Open(string place)
    {
        if (place.StartsWith(Encrypted, StringComparison.Ordinal))
            return Under.Encrypted(Open(place[Encrypted.Length..]), UnderKeys.Read(place));
        if (place.StartsWith(S3, StringComparison.Ordinal))
            return Under.S3(Whole(place, S3));
        if (place.StartsWith(Azure, StringComparison.Ordinal))
            return Under.AzureBlobs(Environment.GetEnvironmentVariable(AzureAccount) ?? throw new DaybookException(
                ErrorCode.InvalidArgument, $"Set {AzureAccount} to the connection string of the account that has '{place}'."),
                Whole(place, Azure));
        return place.Contains("://", StringComparison.Ordinal)
            ? throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{place}' is not a valid storage location. Specify a folder, {S3}BUCKET or {Azure}CONTAINER.")
            : Under.Folder(place);
    }

    /// <summary>Whether a place is a given folder, or one below it.</summary>
    public static bool LiesIn(string place, string folder) =>
        place.StartsWith(Encrypted, StringComparison.Ordinal) ? LiesIn(place[Encrypted.Length..], folder)
        : !place.Contains("://", StringComparison.Ordinal) && Path.GetRelativePath(folder, place) is var way
            && !Path.IsPathRooted(way) && way.Split(Path.DirectorySeparatorChar)[0] != "..";

    /// <summary>The objects of books and backups lie at the top of a bucket.</summary>
    private static string Whole(string place, string service) =>
        place[service.Length..].TrimEnd('/') is { Length: > 0 } name && !name.Contains('/')
        ? name
        : throw new DaybookException(ErrorCode.InvalidArgument, $"'{place}' must name a whole bucket or container. Use {service}NAME.");
}
