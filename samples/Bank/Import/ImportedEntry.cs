using Bank.Entries;
using Bank.Input;

namespace Bank.Import;

/// <summary>A transaction of a file, ready to be posted.</summary>
/// <param name="Place">Its first row.</param>
/// <param name="Post">The entry, whose id is derived from its content.</param>
public sealed record ImportedEntry(CsvPlace Place, Post Post)
{
    /// <summary>The rules for new data that its rows break.</summary>
    public IReadOnlyList<(CsvPlace Row, Violation Violation)> Violations { get; init; } = [];
}
