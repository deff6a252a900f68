namespace Daybook;

/// <summary>An error may quote, in any form, any aggregate that the failed attempt has read. So it is replaced as a whole.</summary>
internal static class ErasedErrors
{
    public const string Text = "The error was cleared, because it may have quoted data that is now erased. A retry shows it again.";

    /// <summary>What a report calls them.</summary>
    public const string Kind = "Errors of other dead letters and parked events";
}
