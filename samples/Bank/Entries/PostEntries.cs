using System.Text.Json.Serialization;
using Bank.Accounts;

namespace Bank.Entries;

/// <summary>Records several journal entries in order, in one transaction. Entries that are already in the book are skipped.</summary>
/// <param name="Posts">The entries.</param>
public sealed record PostEntries(IReadOnlyList<Post> Posts)
{
    /// <summary>Their ids, each once.</summary>
    [JsonIgnore]
    public IEnumerable<JournalEntryId> Entries => Posts.Select(post => post.Entry).Distinct();

    /// <summary>The accounts they touch, each once.</summary>
    [JsonIgnore]
    public IEnumerable<AccountId> Accounts => Posts.SelectMany(post => post.Accounts).Distinct();
}

/// <summary>Decides <see cref="PostEntries"/>.</summary>
public static class PostEntriesHandler
{
    /// <summary>Decides each entry on the balances that the earlier ones leave. One rejected entry rejects them all.</summary>
    public static Decision Handle(
        PostEntries command, IReadOnlyDictionary<JournalEntryId, Entry?> entries, IReadOnlyDictionary<AccountId, Account?> accounts)
    {
        var current = new Dictionary<AccountId, Account?>(accounts);
        var all = Decision.Nothing;
        foreach (var (index, post) in command.Posts.DistinctBy(post => post.Entry).Index())
        {
            var one = entries[post.Entry] is null ? PostHandler.Handle(post, null, current) : Decision.Nothing;
            if (one.IsRejected)
                return one;
            for (var i = 0; i < one.Count; i++)
            {
                var (key, body) = one[i];
                all = all.On(key!).Emit(body is EntryRecorded recorded ? recorded with { Index = index } : body);
                if (key is AccountId id)
                    current[id] = body is Opened opened ? Account.Create(opened) : current[id]!.Apply((Posted)body);
            }
        }
        return all;
    }
}
