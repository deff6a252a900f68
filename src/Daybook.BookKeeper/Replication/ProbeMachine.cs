using Daybook.BookKeeper.Recovering;
using Daybook.BookKeeper.Wire;

namespace Daybook.BookKeeper.Replication;

/// <summary>Finds the entries that a bookie lacks by reading them from it, several at a time. Fails when it stops answering.</summary>
internal sealed class ProbeMachine(Fragment fragment, IEnumerable<EntryId> entries) : BookieMachine
{
    private readonly IEnumerator<EntryId> _entries = entries.GetEnumerator();
    private int _inFlight;

    /// <summary>The entries that the bookie did not return, in no particular order.</summary>
    public List<EntryId> Lacking { get; } = [];

    public override void Start() => Advance();

    protected override void Hear(BookieAnswer answer)
    {
        if (answer is not ReadAnswered read)
            return;
        if (read.Status is BookieStatus.NoEntry or BookieStatus.NoLedger or BookieStatus.UnknownLedgerState or BookieStatus.IoError)
        {
            Lacking.Add(read.Asked);
        }
        else if (read.Status != BookieStatus.Ok)
        {
            Fail(BookieErrors.Of(read.Status, isWrite: false, fragment.Metadata.Ledger, read.Asked, read.Bookie));
            return;
        }
        _inFlight--;
        Advance();
    }

    private void Advance()
    {
        for (; _inFlight < CopyMachine.Window && _entries.MoveNext(); _inFlight++)
            Send(new SendRead(fragment.Bookie, fragment.Position, new ReadRequest(fragment.Metadata.Ledger, _entries.Current)));
        if (_inFlight == 0)
            Finish();
    }
}
