using Bank.Entries;

namespace Bank.Import;

/// <summary>
/// The entries of the book, and the journal that each came from. Files that share an entry are versions of one journal, and a later version
/// must keep the entries of the earlier ones: a corrected entry has a new id, and would be posted in addition to the wrong one.
/// </summary>
/// <remarks>The journal and the file are recorded as headers of the commands that post the entries.</remarks>
internal sealed class ImportHistory
{
    private const string JournalHeader = "bank.journal";
    private const string FileHeader = "bank.file";

    private readonly Dictionary<JournalEntryId, (Post Post, string? Journal)> _entries = [];
    private readonly HashSet<string?> _files = [];

    public static async ValueTask<ImportHistory> ReadAsync(IDaybook book, CancellationToken cancellationToken)
    {
        var history = new ImportHistory();
        await foreach (var read in book.Streams.ReadAllAsync(null, new EventFilter { Category = "entry" }, cancellationToken))
        {
            var headers = read.Recorded.Metadata.Headers;
            history._files.Add(headers?.GetValueOrDefault(FileHeader));
            if (read.Deserialize() is EntryRecorded e)
                history._entries[e.Entry] = (new(e.Entry, e.Date, e.Description, e.Postings), headers?.GetValueOrDefault(JournalHeader));
        }
        return history;
    }

    public bool Has(ImportedEntry entry) => _entries.ContainsKey(entry.Post.Entry);

    /// <summary>Adds a file that is about to be posted.</summary>
    /// <returns>Its entries that are new, and the options of the commands that post them.</returns>
    /// <exception cref="JournalFormatException">It changes or drops an entry of its journal.</exception>
    public (HashSet<JournalEntryId> New, CommandOptions Options) Add(JournalFile file)
    {
        var id = EntryIdentity.OfFile(file);
        var added = file.Entries.Where(entry => !Has(entry)).ToList();
        var journals = file.Entries.Where(Has).Select(entry => _entries[entry.Post.Entry].Journal).ToHashSet();
        var isRepeated = !_files.Add(id) && added.Count == 0;
        if (journals.Count > 0 && !isRepeated && Dropped(file, journals, added) is { } old)
            throw new JournalFormatException(added.Find(entry => Resemble(old, entry.Post))?.Place ?? new CsvPlace(file.Path), null,
                $"the file shares entries with an earlier import, but lacks or changes its entry '{old.Description}' of {old.Date:O} " +
                $"({string.Join(", ", old.Postings.Select(posting => $"{posting.Account} {posting.Money}"))}). A posted entry never " +
                "changes. Restore it and add a correcting entry, or import the corrected journal into a new folder with --data");
        var journal = journals.FirstOrDefault(name => name is not null) ?? id;
        foreach (var entry in added)
            _entries[entry.Post.Entry] = (entry.Post, journal);
        return ([.. added.Select(entry => entry.Post.Entry)], CommandOptions.None.With(JournalHeader, journal).With(FileHeader, id));
    }

    /// <summary>
    /// An entry of these journals that the file lacks within its own dates, or has moved from a date outside them. Releases up to 0.6.0
    /// recorded no journal. If the file shares one of their entries, any entry counts that resembles a new one.
    /// </summary>
    private Post? Dropped(JournalFile file, HashSet<string?> journals, List<ImportedEntry> added)
    {
        var earlier = _entries.Values.Where(old => journals.Contains(old.Journal) || journals.Contains(null))
            .OrderBy(old => old.Post.Date).ToList();
        var lacking = earlier.ExceptBy(file.Entries.Select(entry => entry.Post.Entry), old => old.Post.Entry).ToList();
        var dates = file.Entries.Select(entry => entry.Post.Date).Order().ToList();
        var backdated = added.Select(entry => entry.Post)
            .Where(post => post.Date >= earlier[0].Post.Date && post.Date <= earlier[^1].Post.Date).ToList();
        var areMoved = lacking.TrueForAll(old => backdated.Exists(post => Resemble(old.Post, post)));
        var common = file.Entries.Select(entry => entry.Post.Accounts).Aggregate((some, more) => [.. some.Intersect(more)]).ToHashSet();
        return lacking.Find(old => areMoved || (old.Post.Date >= dates[0] && old.Post.Date <= dates[^1]
            && (added.Exists(entry => Resemble(old.Post, entry.Post)) || (IsRecorded(old.Journal) && !MayBeLeftOut(old.Post))))).Post;

        bool IsRecorded(string? journal) => journal is not null && journals.Contains(journal);

        // A continuation can begin in the middle of a day, and the export of one account lacks the entries of the others.
        bool MayBeLeftOut(Post old) => added.Count > 0
            && ((old.Date == dates[0] && earlier[0].Post.Date < old.Date) || (common.Count > 0 && !common.Overlaps(old.Accounts)));
    }

    /// <summary>Whether two entries agree in two of date, description and accounts.</summary>
    private static bool Resemble(Post one, Post other) => (one.Date == other.Date, one.Description == other.Description) switch
    {
        (true, true) => true,
        (false, false) => false,
        _ => one.Accounts.ToHashSet().SetEquals(other.Accounts),
    };
}
