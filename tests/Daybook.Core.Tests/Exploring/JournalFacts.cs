using System.Globalization;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Exploring;

/// <summary>What the journal of a partition with one account says. It is read without the engine's replay.</summary>
internal sealed class JournalFacts
{
    private readonly string _account;
    private readonly Dictionary<TransactionId, Posting> _prepared = [];
    private Location _last;

    /// <exception cref="ViolationException">A command has two outcomes, or the stream has a gap or a wrong link.</exception>
    public JournalFacts(int partition, IEnumerable<JournalEntry> entries)
    {
        _account = Setting.Accounts[partition];
        foreach (var entry in entries)
        {
            var offset = entry.Frame.First;
            for (var cursor = entry.Records; cursor.MoveNext(); offset = offset.Plus(1))
                Read(cursor.Read(), new Position(new PartitionId(partition), offset), new(entry.Ledger, entry.Entry, cursor.Start));
        }
    }

    /// <summary>The recorded outcomes, by the number of the command.</summary>
    public Dictionary<int, Outcome> Outcomes { get; } = [];

    /// <summary>The commands that changed the account, in order.</summary>
    public List<int> Committed { get; } = [];

    /// <summary>How many transactions are prepared and not resolved.</summary>
    public int InDoubt => _prepared.Count;

    /// <summary>Whether a transaction was prepared on the state of one that was only prepared.</summary>
    public bool HasBatch { get; private set; }

    /// <summary>Whether such a transaction was aborted after the one before it had committed.</summary>
    public bool HasCutBatch { get; private set; }

    public static int NumberOf(CommandId command) => int.Parse(TranscriptWords.Of(command), CultureInfo.InvariantCulture);

    public int BalanceAt(long version) => Committed.Take((int)version).Sum(command => Setting.AmountOf(command, _account));

    private void Read(JournalRecord record, Position position, Location at)
    {
        if (record.HasOutcome && !Outcomes.TryAdd(NumberOf(record.Command.Id), record.Outcome(position)))
            throw new ViolationException("a command is recorded twice");
        if (record.IsAccepted)
            Commit(PostingOf(record), at);
        if (record.Step == TransactionStep.Prepared)
            _prepared.Add(record.Transaction, PostingOf(record));
        if (record.Step is not (TransactionStep.Committed or TransactionStep.Aborted))
            return;
        ViolationException.ThrowUnless(_prepared.Remove(record.Transaction, out var posting), "a resolved transaction was not prepared");
        HasBatch |= posting.Previous.IsNone;
        if (record.Step == TransactionStep.Committed)
            Commit(record.Previous() is [var previous] ? posting with { Previous = previous } : posting, at);
        else
            HasCutBatch |= posting.Previous.IsNone && posting.Version == Committed.Count + 1;
    }

    private void Commit(Posting posting, Location at)
    {
        ViolationException.ThrowUnless(posting.Version == Committed.Count + 1, "a command is committed on a state that was not");
        ViolationException.ThrowUnless(posting.Previous == _last, "a record does not link to the previous one of its stream");
        Committed.Add(posting.Command);
        _last = at;
    }

    private static Posting PostingOf(JournalRecord record)
    {
        var groups = record.Groups;
        var group = groups.Next();
        return new Posting(NumberOf(record.Command.Id), group.FirstVersion, group.Previous);
    }

    private readonly record struct Posting(int Command, long Version, Location Previous);
}
