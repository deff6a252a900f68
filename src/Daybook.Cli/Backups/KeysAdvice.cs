using Daybook.Cli.Books;
using Daybook.Embedded;

namespace Daybook.Cli.Backups;

/// <summary>Tells the operator where the keys of personal data are after a book has moved, and what is left to do.</summary>
internal static class KeysAdvice
{
    /// <returns>Sentences that begin with a space; empty for a book without keys.</returns>
    public static async Task<string> AfterMoveAsync(
        BookAddress.Stored source, BookAddress.Stored target, CancellationToken cancellationToken)
    {
        if (source.OpenKeys() is not var (keys, place) || await keys.ListAsync("", cancellationToken).ConfigureAwait(false) is [])
            return "";
        var behind = $" The keys of personal data are still in {place}, and the book does not open without them.";
        return target switch
        {
            BookAddress.InPostgres { Database.Options.KeysSchema: var schema } =>
                $" The keys of personal data were copied to the schema '{schema}'. Delete those in {place} once the book works, because " +
                "forgetting a person does not erase them.",
            BookAddress.InFolder { Folder: var folder } =>
                $"{behind} Copy them to '{Path.Combine(folder, ReadOnlyFolder.KeysFile)}' with 'daybook keys copy'.",
            _ => $"{behind} Choose a shared store with UseSubjectKeys; 'daybook keys copy' fills a new one.",
        };
    }
}
