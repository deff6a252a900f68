using Daybook.Coordination;

namespace Daybook.Cli.Copies;

/// <summary>Tells the operator that turning side effects off has raised a book's level.</summary>
internal static class LevelNotice
{
    /// <param name="before">The level of the backup or copy.</param>
    /// <returns>A sentence after a space; empty if the level has stayed.</returns>
    public static string Of(Version before) => before >= BookLevels.SideEffectsOff ? ""
        : $" Its level was raised from {before} to {BookLevels.SideEffectsOff}, because Daybook {before} would run its side effects. " +
            $"Releases before {BookLevels.SideEffectsOff} cannot open it. To roll Daybook back, restore without --side-effects-off.";
}
