using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Bank.Entries;

namespace Bank.Import;

/// <summary>
/// Derives the identity of a transaction from its content, so that importing a file again, or a longer one that contains it, changes
/// nothing. Neither the file's name nor its row numbers and ids take part: bean-query's depend on the path of the source file, and
/// hledger's on the preceding transactions. Equal transactions of one file are distinguished by counting them.
/// </summary>
internal sealed class EntryIdentity
{
    private readonly Dictionary<string, int> _seen = new(StringComparer.Ordinal);

    /// <summary>The identity of the next transaction of the file.</summary>
    public JournalEntryId Next(DateOnly date, string description, IEnumerable<Posting> postings)
    {
        var text = Canonical(date, description, postings);
        var ordinal = _seen[text] = _seen.GetValueOrDefault(text) + 1;
        return new JournalEntryId(Hash(string.Create(CultureInfo.InvariantCulture, $"{ordinal}\n{text}")));
    }

    /// <summary>The identity of a file, which depends only on its entries.</summary>
    public static string OfFile(JournalFile file) =>
        Hash(string.Join('\n', file.Entries.Select(entry => entry.Post.Entry.Value).Order())).ToString();

    private static Guid Hash(string text) => new(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16), bigEndian: true);

    private static string Canonical(DateOnly date, string description, IEnumerable<Posting> postings)
    {
        var lines = postings.Select(posting => $"{posting.Account}\t{Shortest(posting.Amount)}\t{posting.Currency}")
            .Order(StringComparer.Ordinal);
        return string.Create(CultureInfo.InvariantCulture, $"{date:yyyy-MM-dd}\n{description}\n") + string.Join('\n', lines);
    }

    /// <summary>Without zeros at the end. A decimal has at most 28 decimals.</summary>
    private static string Shortest(decimal amount) => amount.ToString("0.############################", CultureInfo.InvariantCulture);
}
