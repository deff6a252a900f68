using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Sends random commands and retries, and compares each outcome and the final states with a <see cref="TradeModel"/>. The
/// commands depend only on the seed, so books with different partitions get the same ones.</summary>
/// <param name="cluster">The book.</param>
/// <param name="seed">Chooses the commands.</param>
/// <param name="checksAll">False if a command that is sent directly is checked, and found by others, only when it creates.</param>
internal sealed class TradeRun(SimulatedCluster cluster, int seed, bool checksAll)
{
    private const int Keys = 5, Steps = 60;

    private readonly Random _random = new(seed);
    private readonly TradeModel _model = new();
    private readonly List<TradeAttempt> _sent = [];
    private int _nextKey = Keys;

    public async Task RunAsync()
    {
        for (var step = 0; step < Steps; step++)
        {
            if (step == Steps / 2)
                cluster.CrashAll();
            await (_random.Next(_sent.Count == 0 ? 4 : 7) switch
            {
                0 => RaceAsync(),
                < 4 => CheckAsync(NewAttempt()),
                _ => CheckAsync(RetryOf(_sent[_random.Next(_sent.Count)])),
            });
            await Task.Delay(TimeSpan.FromMilliseconds(100), cluster.Time);
        }
        await cluster.RestAsync();
        for (var key = 0; key < _nextKey; key++)
        {
            var (buyer, seller) = (await cluster.ReadAsync<Trade.Buyer>(key), await cluster.ReadAsync<Trade.Seller>(key));
            Compare(buyer.Stream, StateOf(_model.Buyers.GetValueOrDefault(key)), $"{buyer.Version.Value} {buyer.State?.Balance}");
            Compare(seller.Stream, StateOf(_model.Sellers.GetValueOrDefault(key)), $"{seller.Version.Value} {seller.State?.Balance}");
        }
    }

    private static string StateOf(List<int>? amounts) => $"{amounts?.Count ?? 0} {amounts?.Sum()}";

    private static void Compare(object what, string expected, string actual) =>
        Assert.True(expected == actual, $"trade: for {what}, the model has '{expected}' and the book '{actual}'");

    private TradeAttempt NewAttempt() => new(CommandId.From("trade", $"{_random.Next()}"), NewCommand(), (uint)_random.Next(2));

    private TradeAttempt RetryOf(TradeAttempt first) => _random.Next(4) switch
    {
        0 => first,
        1 when first.Request > 0 => first with { Command = NewCommand(), Request = first.Request + 1 },
        2 when first.Request > 0 || checksAll => first with { Command = NewCommand() },
        _ when first.Request > 0 || checksAll || _model.HasCreated(first) => first with { Command = NewCreation() },
        _ => first,
    };

    private object NewCommand() => _random.Next(7) switch
    {
        0 => new Trade.EnrollBuyer(_random.Next(Keys)),
        1 => new Trade.EnrollSeller(_random.Next(Keys)),
        2 => new Trade.EnrollBoth(_random.Next(Keys), _random.Next(Keys)),
        3 => new Trade.Fund(_random.Next(Keys), _random.Next(1, 20)),
        4 => new Trade.Refund(new(_random.Next(Keys)), new(_random.Next(Keys)), _random.Next(1, 10)),
        _ => new Trade.Buy(_random.Next(Keys), _random.Next(Keys), _random.Next(1, 10)),
    };

    private object NewCreation() => _random.Next(2) == 0 ? new Trade.EnrollBuyer(_nextKey++) : new Trade.EnrollBoth(_nextKey, _nextKey++);

    private async Task CheckAsync(TradeAttempt attempt)
    {
        if (!_sent.Exists(sent => sent.Id == attempt.Id))
            _sent.Add(attempt);
        Compare(attempt, _model.Send(attempt), await SendAsync(attempt));
    }

    /// <summary>Concurrent attempts with one id each create another aggregate. The book chooses the winner.</summary>
    private async Task RaceAsync()
    {
        var first = NewAttempt();
        TradeAttempt[] attempts = [.. Enumerable.Range(0, 3).Select(_ => first with { Command = NewCreation() })];
        var outcomes = await Task.WhenAll(attempts.Select(SendAsync));
        foreach (var (attempt, outcome) in attempts.Zip(outcomes).OrderBy(each => each.Second != $"version 1 {each.First.Address}"))
            Compare(attempt, _model.Send(attempt), outcome);
    }

    private async Task<string> SendAsync(TradeAttempt attempt)
    {
        var options = attempt.Request == 0 ? null
            : new CommandOptions { IsRebuilt = true, Receipt = new(attempt.Request, attempt.Address) };
        var outcome = await cluster.SettleAsync(async book =>
        {
            try
            {
                return await book.SendAsync(attempt.Command, attempt.Id, options);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
            {
                return new Outcome.Rejected(attempt.Id, TradeModel.Reused, null);
            }
        });
        return outcome is Outcome.Accepted accepted
            ? $"version {accepted.Version.Value} {accepted.Address ?? attempt.Address}"
            : ((Outcome.Rejected)outcome).Reason;
    }
}
