using Daybook.Coordination;

namespace Daybook.Cli.Copies;

/// <summary>Tells the operator that turning side effects off has raised a book's level.</summary>
internal static class LevelNotice
{
    /// <param name="before">The level of the backup or copy.</param>
    /// <returns>A sentence after a space; empty if the level has stayed.</returns>
    public static string Of(Version before) => before >= BookLevels.V06 ? ""
        : $" Its level was raised from {before} to {BookLevels.V06}, so releases before that cannot open it. To roll Daybook back, " +
            "restore with the tool of the earlier release.";
}
