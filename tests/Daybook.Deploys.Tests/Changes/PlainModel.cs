namespace Daybook.Deploys.Tests.Changes;

/// <summary>The application as a few dictionaries, which no deploy touches. Read it only while no client runs.</summary>
internal sealed class PlainModel
{
    private readonly Lock _lock = new();
    private readonly Dictionary<(OperationKind, int), long> _uses = [];

    public Dictionary<int, long> Balances { get; } = [];

    /// <summary>The weight of each bell once its reminders have fired.</summary>
    public Dictionary<int, long> Rung { get; } = [];

    /// <summary>The timers that stay pending, each as its stream and name.</summary>
    public HashSet<string> Holds { get; } = [];

    public HashSet<Letter> Letters { get; } = [];

    /// <summary>A reaction must send the letters of all commands that a release with that reaction has taken or decided.</summary>
    public HashSet<(string Reaction, Letter Letter)> Owed { get; } = [];

    /// <summary>Applies an accepted operation. What the user asked for counts, unless the deciding release has removed it.</summary>
    /// <returns>What its handler must have found.</returns>
    public long Apply(Operation operation, Release sender, Release decider)
    {
        lock (_lock)
        {
            switch (operation.Kind)
            {
                case OperationKind.Deposit or OperationKind.DepositWithBonus:
                    var fee = sender.HasFee && decider.HasFee ? Operation.Fee : 0;
                    return Move(operation.Key, operation.Amount - fee + (sender.CommandBonus is null ? 0 : operation.Bonus));
                case OperationKind.Transfer:
                    Move(operation.Other, operation.Amount);
                    return Move(operation.Key, -operation.Amount);
                case OperationKind.Refund:
                    return Move(operation.Key, -operation.Amount);
                case OperationKind.Claim or OperationKind.Clip:
                    return Add(_uses, (operation.Kind, operation.Key), 1);
                case OperationKind.Remind:
                    Add(Rung, operation.Key, decider.Reminders * (operation.Amount + (decider.HasTimerExtra ? 1 : 0)));
                    return 0;
                case OperationKind.Hold:
                    Holds.Add($"bell/{operation.Key} {decider.HoldName}");
                    return 0;
                default:
                    Holds.Remove($"bell/{operation.Key} {decider.HoldName}");
                    return 0;
            }
        }

        long Move(int account, long amount)
        {
            var letter = new Letter(operation.Id, account, amount);
            Letters.Add(letter);
            Owed.UnionWith(sender.Reactions.Union(decider.Reactions).Select(reaction => (reaction, letter)));
            return Add(Balances, account, amount);
        }
    }

    private static long Add<TKey>(Dictionary<TKey, long> totals, TKey key, long amount)
        where TKey : notnull
    {
        var before = totals.GetValueOrDefault(key);
        totals[key] = before + amount;
        return before;
    }
}

/// <summary>The book has given another result than the <see cref="PlainModel"/>.</summary>
internal sealed class WrongResultException(string message) : Exception(message);
