using Daybook.Ledgers;

namespace Daybook.BookKeeper.Store;

/// <content>The quorums and placement of new ledgers, and the book's record of them.</content>
public sealed partial class BookKeeperLedgerStore : IReplicationSettings
{
    private bool _isRecordUnreadable;

    bool IReplicationSettings.FollowsRecord => _options.FollowsRecord;

    /// <summary>A smaller ensemble must still reach the ack quorum, and the racks that acknowledgements span.</summary>
    private int SmallestEnsemble => _options.AllowSmallerEnsembles
        ? Math.Max(_options.AckQuorum, _client.Selection.NewRackQuorum(_options.Sizes)?.Needed ?? 0)
        : _options.Ensemble;

    void IReplicationSettings.Follow(ReadOnlyMemory<byte> record)
    {
        var recorded = LedgerReplication.TryParse(record.Span);
        _isRecordUnreadable = recorded is null;
        _options = recorded?.ApplyTo(_options) ?? _options;
        if (recorded?.NewPlacement() is { } placement)
            _client.Selection.Policy = placement;
    }

    byte[] IReplicationSettings.Describe(ReadOnlyMemory<byte> earlier) => LedgerReplication
        .Of(_options, _client.Selection.Policy, _client.Bookies.Select(bookie => bookie.Id), LedgerReplication.TryParse(earlier.Span))
        .ToBytes();

    /// <summary>Checks that the registered bookies can take a new ledger. Writes nothing.</summary>
    /// <exception cref="BookKeeperException">There are too few bookies or racks, or the policy fails.</exception>
    internal void ExpectEnoughBookies() => _client.Selection.ChooseEnsemble(
        new(SmallestEnsemble, Math.Min(_options.WriteQuorum, SmallestEnsemble), _options.AckQuorum));
}
