using Daybook.Benchmarks.Scenarios;

namespace Daybook.Benchmarks.Tests;

/// <summary>Which accounts the transfer scenarios choose, and the options for that.</summary>
public sealed class TransferMixTests
{
    private static readonly BenchmarkArguments s_transfer = new() { Scenario = "transfer" };

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(0.1, 0.09, 0.11)]
    [InlineData(1, 1, 1)]
    public void Given_share_crosses_groups_of_uneven_size(double crossing, double least, double most)
    {
        var pairs = Draw(s_transfer with { Accounts = 23, Groups = 10, Crossing = crossing });

        Assert.InRange(pairs.Average(pair => pair.From.Split(':')[0] == pair.To.Split(':')[0] ? 0 : 1), least, most);
        Assert.DoesNotContain(pairs, pair => pair.From == pair.To);
        Assert.Equal(BenchmarkBook.AccountNames(23, 10).ToHashSet(), pairs.Select(pair => pair.To).ToHashSet());
    }

    [Fact]
    public void One_partition_has_pairs_of_different_accounts() =>
        Assert.DoesNotContain(Draw(s_transfer with { Accounts = 3, Partitions = 1 }), pair => pair.From == pair.To);

    [Theory]
    [InlineData("transfer", 1000)]
    [InlineData("transfer --groups 10 --crossing 0.1", 100_000)]
    [InlineData("transfer --groups 10 --accounts 1000", 1000)]
    public async Task Groups_raise_the_default_number_of_accounts(string words, int accounts) =>
        Assert.Equal(accounts, (await RunAsync(words)).Arguments?.Accounts);

    [Theory]
    [InlineData("transfer --crossing 0.1")]
    [InlineData("transfer --groups 10 --crossing 10")]
    [InlineData("transfer --groups 10 --crossing 10%")]
    [InlineData("transfer --groups 10 --crossing NaN")]
    [InlineData("transfer --groups 1 --crossing 0.1")]
    [InlineData("transfer --groups 0")]
    [InlineData("transfer --groups 10 --accounts 19")]
    [InlineData("transfer --groups 10 --fee")]
    [InlineData("transfer --groups 10 --zipf 0.99")]
    [InlineData("transfer --partitions 1 --accounts 2 --fee")]
    [InlineData("append --groups 10")]
    public async Task Unusable_combination_is_rejected(string words) => Assert.Equal((2, null), await RunAsync(words));

    private static (string From, string To)[] Draw(BenchmarkArguments arguments)
    {
        var mix = new TransferMix(arguments);
        return [.. Enumerable.Range(0, 10_000).Select(_ => mix.Next())];
    }

    private static async Task<(int Code, BenchmarkArguments? Arguments)> RunAsync(string words)
    {
        var scenario = new RecordingScenario();
        var scenarios = new Dictionary<string, IScenario> { ["transfer"] = scenario, ["append"] = scenario };
        return (await BenchmarkProgram.RunAsync(words.Split(' '), scenarios), scenario.Arguments);
    }

    private sealed class RecordingScenario : IScenario
    {
        public BenchmarkArguments? Arguments { get; private set; }

        public Task RunAsync(BenchmarkArguments arguments, string folder)
        {
            Arguments = arguments;
            return Task.CompletedTask;
        }
    }
}
