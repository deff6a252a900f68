using System.CommandLine;
using Daybook.Cli.Books;
using Daybook.Cli.Views;
using Daybook.Embedded;
using Daybook.Embedded.Subjects;
using Daybook.Subjects;

namespace Daybook.Cli.Keys;

/// <summary><c>daybook keys copy</c>: copies the keys of data subjects to a file or a database, for a backup of them,
/// or for a book that moves to a server.</summary>
internal static class KeyCommands
{
    public static Command Create()
    {
        var (from, to) = (Place("--from", "The source"), Place("--to", "The target"));
        var schema = new Option<string?>("--schema") { HelpName = "SCHEMA",
            Description = "The keys' schema in PostgreSQL. The default is the book's schema with _keys, such as daybook_keys." };
        var copy = new Command("copy", "Copy the encryption keys of personal data. The book may be in use.") { from, to,
            schema };
        var tenant = new TenantOption("Only the keys of this tenant's data subjects.");
        tenant.AddTo(copy);
        copy.SetAction(async (words, token) =>
        {
            var (source, place) = (words.GetRequiredValue(from), words.GetValue(schema));
            if (!IsDatabase(source) && !File.Exists(source))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"File '{Path.GetFullPath(source)}' {(Directory.Exists(source) ? "is a folder" : "does not exist")}. The keys of an " +
                    "embedded book are in 'subject-keys.db' in its folder, once it has some.");
            var console = words.InvocationConfiguration;
            var target = words.GetRequiredValue(to);
            var isMove = tenant.Name(words) is not null && (IsDatabase(target) || Path.GetFileName(target) == ReadOnlyFolder.KeysFile);
            await KeysFile.CopyAsync(Open(source, place, isReadOnly: true), Open(target, place, isReadOnly: false),
                tenant.Filter(words), isMove, console.Output, console.Error, token).ConfigureAwait(false);
        });
        return new Command("keys", "Copy the keys of personal data.") { copy };
    }

    private static ISubjectKeyStore Open(string place, string? schema, bool isReadOnly) =>
        IsDatabase(place) ? PostgresAddress.Parse(place).OpenKeys(isReadOnly, schema)
        : isReadOnly ? ReadOnlyFolder.OpenKeys(place)
        : new SqliteSubjectKeyStore(place);

    /// <summary>A mistyped scheme must not become the name of a file that gets the keys.</summary>
    private static bool IsDatabase(string place) => (!AddressSchemes.IsFolder(place) || place.Contains('=')) && !File.Exists(place);

    private static Option<string> Place(string name, string what) =>
        new(name) { HelpName = "FILE|CONNECTION",
            Description = $"{what}: the file of an embedded book, a connection string, or {PostgresAddress.Form}.",
            Required = true };
}
