using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Exploring;

/// <summary>What must hold of the three journals when nothing is left to do (invariants T1, T9, T14).</summary>
internal static class FinalCheck
{
    /// <param name="journals">The journal of each partition.</param>
    /// <param name="hadFault">Whether commands may have failed.</param>
    public static void Run(JournalFacts[] journals, bool hadFault)
    {
        var outcomes = journals.SelectMany(journal => journal.Outcomes).ToDictionary();
        ViolationException.ThrowUnless(hadFault || outcomes.Count == Setting.Commands.Length, "a command has failed without a fault");
        foreach (var (account, journal) in Setting.Accounts.Zip(journals))
        {
            var accepted = outcomes.Where(one => one.Value is Outcome.Accepted && Setting.Commands[one.Key].Keys.Contains(account));
            ViolationException.ThrowUnless(journal.InDoubt == 0, "a transaction stays in doubt");
            ViolationException.ThrowUnless(
                journal.Committed.Order().SequenceEqual(accepted.Select(one => one.Key).Order()), "a command is committed in part");
        }
        ViolationException.ThrowUnless(
            HasSerialOrder(journals, outcomes, [.. outcomes.Keys], new int[journals.Length]), "no serial order gives these outcomes");
    }

    /// <summary>Whether the handler, called for one command after the other, can give the same outcomes and streams.</summary>
    private static bool HasSerialOrder(JournalFacts[] journals, Dictionary<int, Outcome> outcomes, int[] left, int[] versions)
    {
        return left is [] || Array.Exists(left, command =>
            After(command) is { } next && HasSerialOrder(journals, outcomes, Array.FindAll(left, other => other != command), next));

        int[]? After(int command)
        {
            var (post, next) = (Setting.Commands[command], versions.ToArray());
            var decision = AccountHandlers.Handle(post, post.Keys.ToDictionary(key => key, StateOf));
            if (outcomes[command] is Outcome.Rejected rejected)
                return decision is Rejection rejection && rejection.Detail == rejected.Detail ? next : null;
            return !decision.IsRejected && post.Keys.Select(key => Array.IndexOf(Setting.Accounts, key))
                .All(partition => journals[partition].Committed[next[partition]++] == command) ? next : null;
        }

        Account? StateOf(string key) =>
            Array.IndexOf(Setting.Accounts, key) is var partition and >= 0 ? new(journals[partition].BalanceAt(versions[partition])) : null;
    }
}
