namespace Daybook.Testing.Tests.Clusters;

/// <summary>An attempt to send a command.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Command">The command.</param>
/// <param name="Request">Identifies the request that a route built it from; 0 if it is sent directly.</param>
internal sealed record TradeAttempt(CommandId Id, object Command, uint Request)
{
    public string? Address => Request == 0 ? null : $"/{Command}";
}

/// <summary>What a book of <see cref="Trade"/> must do. It knows nothing of partitions.</summary>
internal sealed class TradeModel
{
    public const string Reused = "reused";

    private readonly Dictionary<CommandId, (TradeAttempt Attempt, string Outcome)> _first = [];

    /// <summary>The amounts of each buyer's events.</summary>
    public Dictionary<int, List<int>> Buyers { get; } = [];

    public Dictionary<int, List<int>> Sellers { get; } = [];

    public string Send(TradeAttempt attempt)
    {
        if (!_first.TryGetValue(attempt.Id, out var first))
            return (_first[attempt.Id] = (attempt, Decide(attempt))).Item2;
        var isRepeated = attempt.Command.Equals(first.Attempt.Command) || (attempt.Request > 0 && attempt.Request == first.Attempt.Request);
        return isRepeated ? first.Outcome : Reused;
    }

    public bool HasCreated(TradeAttempt attempt) => _first[attempt.Id].Outcome.StartsWith("version 1 ", StringComparison.Ordinal);

    private string Decide(TradeAttempt attempt) => attempt.Command switch
    {
        Trade.EnrollBuyer c => Enroll(attempt, (Buyers, c.Buyer)),
        Trade.EnrollSeller c => Enroll(attempt, (Sellers, c.Seller)),
        Trade.EnrollBoth c => Enroll(attempt, (Buyers, c.Buyer), (Sellers, c.Seller)),
        Trade.Fund c => Post(attempt, (Buyers, c.Buyer, c.Amount)),
        Trade.Buy c when Sellers.ContainsKey(c.Seller) && Buyers.GetValueOrDefault(c.Buyer)?.Sum() < c.Amount => "too-poor",
        Trade.Buy c => Post(attempt, (Buyers, c.Buyer, -c.Amount), (Sellers, c.Seller, c.Amount)),
        Trade.Refund c => Post(attempt, (Sellers, c.Seller.Value, -c.Amount), (Buyers, c.Buyer.Value, c.Amount)),
        _ => throw new ArgumentOutOfRangeException(nameof(attempt)),
    };

    private static string Enroll(TradeAttempt attempt, params (Dictionary<int, List<int>> Category, int Key)[] targets)
    {
        if (targets.Any(target => target.Category.ContainsKey(target.Key)))
            return "exists";
        foreach (var (category, key) in targets)
            category[key] = [0];
        return $"version 1 {attempt.Address}";
    }

    private static string Post(TradeAttempt attempt, params (Dictionary<int, List<int>> Category, int Key, int Amount)[] targets)
    {
        if (!targets.All(target => target.Category.ContainsKey(target.Key)))
            return "not-found";
        foreach (var (category, key, amount) in targets)
            category[key].Add(amount);
        return $"version {targets[0].Category[targets[0].Key].Count} {attempt.Address}";
    }
}
