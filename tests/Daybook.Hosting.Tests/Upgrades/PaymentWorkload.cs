using Daybook.Hosting.Tests.Templates;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>
/// Concurrent payments among a few wallets, so that transactions across partitions wait for each other and form batches. Each payment has
/// a different amount, so a lost effect and a doubled one cannot cancel out.
/// </summary>
internal sealed class PaymentWorkload : IWorkload
{
    private const int Wallets = 5;
    private const int PerRound = 12;
    private static readonly string[] s_totals = ["timers", "receipts"];

    private readonly List<(int Number, Answer Answer)> _firstOfRounds = [];
    private int _accepted;

    public async Task SendAsync(Deployment deployment)
    {
        var first = _accepted + 1;
        var answers = await Task.WhenAll(Enumerable.Range(first, PerRound).Select(number => PayAsync(deployment, number)));
        _firstOfRounds.Add((first, answers[0]));
        _accepted += PerRound;
    }

    public async Task<bool> HasCaughtUpAsync(Deployment deployment) =>
        (await Task.WhenAll(s_totals.Select(total => ReadAsync(deployment.GetAsync, total)))).All(total => total.Events >= _accepted);

    public async Task VerifyAsync(Deployment deployment)
    {
        // Every process must recognize retries of commands that either release has accepted.
        foreach (var (number, answer) in _firstOfRounds)
            Assert.Equal(answer.Text("position"), (await PayAsync(deployment, number)).Text("position"));
        Assert.True(_firstOfRounds.DistinctBy(round => PartitionOf(round.Answer)).Count() > 1, "All wallets are in one partition.");

        var payments = Enumerable.Range(1, _accepted).ToList();
        foreach (var pod in deployment.Ready)
        {
            foreach (var total in s_totals)
                Assert.Equal((total, payments.Sum(), payments.Count), await ReadAsync(path => pod.Client.GetAsync(path), total));
            foreach (var wallet in payments.SelectMany(Moves).GroupBy(move => move.Wallet, move => move.Amount))
                Assert.Equal(wallet.Sum(), (await ReadAsync(path => pod.Client.GetAsync(path), wallet.Key)).Sum);
        }
    }

    private static (string Wallet, int Amount)[] Moves(int number) =>
        [($"wallet-{number % Wallets}", -number), ($"wallet-{(number + 1 + (number % (Wallets - 1))) % Wallets}", number)];

    private static string PartitionOf(Answer answer) => answer.Text("position")!.Split('@')[0];

    private static async Task<Answer> PayAsync(Deployment deployment, int number)
    {
        var moves = Moves(number);
        var command = $$"""{"from":"{{moves[0].Wallet}}","to":"{{moves[1].Wallet}}","amount":{{number}}}""";
        var answer = await deployment.PostAsync("/daybook/commands/Pay", command, $"payment-{number}");
        Assert.True(answer.Status == 200, $"Payment {number} got {answer.Status}: {answer.Body}");
        return answer;
    }

    private static async Task<(string Item, int Sum, int Events)> ReadAsync(Func<string, Task<Answer>> get, string item)
    {
        var answer = await get($"/totals/{item}");
        Assert.True(answer.Status == 200, $"Reading {item} got {answer.Status}: {answer.Body}");
        return (item, answer.Body.GetProperty("sum").GetInt32(), answer.Body.GetProperty("events").GetInt32());
    }
}
