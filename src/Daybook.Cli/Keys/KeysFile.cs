using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Embedded;
using Daybook.Embedded.Subjects;
using Daybook.Subjects;

namespace Daybook.Cli.Keys;

/// <summary>The option <c>--keys</c> of an export and an import. The keys are not in the export itself, so that erasing a key also erases
/// the personal data in every copy of the export.</summary>
internal sealed class KeysFile(string description)
{
    private const string Remedy = "Omit --keys, and use 'daybook keys copy' with the application's key store.";

    private readonly Option<string?> _file = new("--keys") { HelpName = "FILE", Description = description };

    public void AddTo(Command command) => command.Options.Add(_file);

    public bool IsGiven(ParseResult words) => words.GetValue(_file) is not null;

    /// <summary>Checks the option for an export.</summary>
    /// <param name="words">The command line.</param>
    /// <param name="source">The default key store of the book; null if it has none.</param>
    /// <param name="includes">Selects the data subjects.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>Copies the keys. Its argument tells whether the exported events have personal data.</returns>
    public async Task<Func<bool, Task>> PrepareExportAsync(
        ParseResult words, (ISubjectKeyStore Store, string Place)? source, Func<string, bool> includes, CancellationToken cancellationToken)
    {
        var file = words.GetRequiredValue(_file)!;
        var (from, place) = source ?? throw Invalid($"The tool finds keys only in a book's folder or database. {Remedy}");
        var to = new SqliteSubjectKeyStore(file);
        for (var after = ""; await to.ListAsync(after, cancellationToken).ConfigureAwait(false) is [.., var last] keys;
            after = last.Subject)
        {
            if (!keys.All(key => includes(key.Subject)))
                throw Invalid($"'{file}' already has keys that are not this tenant's. Name a new file.");
        }
        return async hasPersonalData =>
        {
            await to.AddAsync([], cancellationToken).ConfigureAwait(false); // creates the file, so that the import finds one
            var notes = words.InvocationConfiguration.Error; // the lines may go to standard output
            if (await CopyAsync(from, to, includes, isMove: false, notes, notes, cancellationToken).ConfigureAwait(false) == 0
                && hasPersonalData)
                throw Invalid($"The events have personal data, but their keys are not in {place}. {Remedy}");
        };
    }

    /// <summary>Checks the option for an import.</summary>
    /// <returns>Copies the keys into the book's default key store; null without the option.</returns>
    public Func<Task>? PrepareImport(ParseResult words, BookAddress.Stored book, CancellationToken cancellationToken)
    {
        if (words.GetValue(_file) is not { } file)
            return null;
        if (!File.Exists(file))
            throw Invalid($"File '{Path.GetFullPath(file)}' does not exist. Pass the file that 'daybook export' wrote as --keys.");
        ISubjectKeyStore to = book switch
        {
            BookAddress.InFolder { Folder: var folder } => new SqliteSubjectKeyStore(Path.Combine(folder, ReadOnlyFolder.KeysFile)),
            BookAddress.InPostgres { Database: var database } => database.OpenKeys(isReadOnly: false),
            _ => throw Invalid($"A book on a cluster has no default key store. {Remedy}"),
        };
        var console = words.InvocationConfiguration;
        return () => CopyAsync(
            ReadOnlyFolder.OpenKeys(file), to, _ => true, isMove: true, console.Output, console.Error, cancellationToken);
    }

    /// <summary>Copies keys, and reports that. A move has the store of another book as its target.</summary>
    /// <returns>The number of subjects.</returns>
    public static async Task<int> CopyAsync(ISubjectKeyStore from, ISubjectKeyStore to, Func<string, bool> includes, bool isMove,
        TextWriter report, TextWriter warnings, CancellationToken cancellationToken)
    {
        var (count, dropped) = isMove
            ? await SubjectKeyCopies.MoveSomeAsync(from, to, includes, TimeProvider.System.GetUtcNow(), cancellationToken)
                .ConfigureAwait(false)
            : await SubjectKeyCopies.CopySomeAsync(from, to, includes, cancellationToken).ConfigureAwait(false);
        await report.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
            $"The keys of {count:N0} data subjects were copied, including the records of erased keys.")).ConfigureAwait(false);
        if (dropped > 0)
            await warnings.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
                $"Warning: {dropped:N0} of them are forgotten in the target, so their personal data stays erased there."))
                .ConfigureAwait(false);
        return count;
    }

    private static DaybookException Invalid(string message) => new(ErrorCode.InvalidArgument, message);
}
