using System.CommandLine;

namespace Daybook.Cli.Books;

/// <summary>The option that names a book in a folder, for <c>repair</c>.</summary>
internal static class BookOption
{
    public static Option<string> Create()
    {
        var book = new Option<string>("--book")
        {
            HelpName = "FOLDER", Required = true,
            Description = "The folder of the book, as it was passed to UseEmbedded. No process may have it open.",
        };
        book.Validators.Add(words =>
        {
            if (words.Tokens is [var place] && !AddressSchemes.IsFolder(place.Value))
                words.AddError($"'{place.Value}' is not a folder, and only a book in a folder can be repaired. On a server, " +
                    "'daybook doctor' and 'daybook verify' find damage; restore the whole database, or a backup with 'daybook restore'.");
        });
        return book;
    }
}
