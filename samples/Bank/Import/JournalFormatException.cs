namespace Bank.Import;

/// <summary>A file that cannot be imported; nothing was imported. The message names file, row and field.</summary>
/// <param name="place">Where: file and row.</param>
/// <param name="field">The column; null when the row as a whole is at fault.</param>
/// <param name="problem">What is wrong there.</param>
public sealed class JournalFormatException(CsvPlace place, string? field, string problem)
    : Exception(field is null ? $"{place}: {problem}." : $"{place}, field '{field}': {problem}.");
