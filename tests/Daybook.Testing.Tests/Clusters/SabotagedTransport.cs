using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Commits the seeded bugs of transactions: sends what a broken partition would send.</summary>
internal sealed class SabotagedTransport(ClusterBug bug, ITransport transport) : ITransport
{
    private readonly HashSet<TransactionId> _begun = [];
    private readonly Dictionary<string, StreamState> _granted = [];

    public void Send(TransactionMessage message, Action<TransactionMessage> deliver)
    {
        foreach (var each in Sabotaged(message))
            transport.Send(each, deliver);
    }

    public bool TrySendAway(TransactionMessage message) => Sabotaged(message).All(transport.TrySendAway);

    private IEnumerable<TransactionMessage> Sabotaged(TransactionMessage message) =>
        message is BundleMessage bundle ? bundle.Messages.SelectMany(Sabotaged)
        : Added(message) is { } more ? [Changed(message), more]
        : [Changed(message)];

    private TransactionMessage Changed(TransactionMessage message)
    {
        switch (bug, message)
        {
            case (ClusterBug.ForgottenVote, QueryMessage query):
                return new DecisionMessage(query.Transaction, query.From, commit: false);
            case (ClusterBug.ForgottenDecision, LockMessage):
                _begun.Add(message.Transaction);
                return message;
            case (ClusterBug.ForgottenDecision, DecisionMessage decision):
                return decision.Commit && !_begun.Contains(decision.Transaction)
                    ? new DecisionMessage(decision.Transaction, decision.To, commit: false)
                    : decision;
            case (ClusterBug.StaleGrant, GrantMessage { Error: null } grant):
                return Stale(grant);
            case (ClusterBug.LostCopy, PrepareMessage prepare):
                return prepare.With(writes => writes.Where(
                    write => !write.Events.Any(e => e is TaggedEvent tagged && tagged.Streams[0] != write.Stream.Value)));
            case (ClusterBug.PartialBatch, DecisionMessage { Commit: true, Count: > 1 } commit):
                return new DecisionMessage(commit[commit.Count - 2], commit.To, commit: true); // implies the commits before it
            default:
                return message;
        }
    }

    private DecisionMessage? Added(TransactionMessage message) => (bug, message) switch
    {
        (ClusterBug.EarlyCommit, VoteMessage { Refusal: null } vote) => new DecisionMessage(vote.Transaction, vote.From, commit: true),
        (ClusterBug.EarlyUnlock, GrantMessage { Error: null } grant) => new DecisionMessage(grant.Transaction, grant.From, commit: false),
        (ClusterBug.PartialBatch, DecisionMessage { Commit: true, Count: > 1 } commit) =>
            new DecisionMessage(commit[commit.Count - 1], commit.To, commit: false),
        _ => null,
    };

    private GrantMessage Stale(GrantMessage grant)
    {
        var states = grant.States.ToArray();
        for (var i = 0; i < states.Length; i++)
        {
            var stream = grant.Targets.Span[i].Stream.Value;
            if (_granted.TryGetValue(stream, out var earlier))
                states[i] = earlier;
            _granted[stream] = grant.States[i];
        }
        return new GrantMessage(grant.Transaction, grant.From, grant.Epoch, grant.Targets, states, null);
    }
}
