using System.Diagnostics;
using Daybook.Benchmarks.Scenarios;
using Daybook.Core.Log;

namespace Daybook.Benchmarks.Silos;

/// <summary>Deposits into an account of each partition, and when each partition answered.</summary>
internal sealed class PartitionLoad
{
    private readonly IDaybook _book;
    private readonly string[] _accounts;
    private readonly List<long>[] _answers;

    private PartitionLoad(IDaybook book, int partitions)
    {
        var map = new PartitionMap(partitions);
        _accounts = [.. BenchmarkBook.AccountNames(partitions * 100).GroupBy(name => map.Of(StreamId.For("account", name)).Value)
            .OrderBy(of => of.Key).Select(of => of.First())];
        (_book, _answers) = (book, [.. _accounts.Select(_ => new List<long>())]);
    }

    /// <summary>Opens the accounts; from then on every partition has answered.</summary>
    public static async Task<PartitionLoad> OpenAsync(IDaybook book, int partitions)
    {
        var load = new PartitionLoad(book, partitions);
        await load.OnEachAsync(partition => new OpenAccount(load._accounts[partition], 0));
        return load;
    }

    /// <summary>One deposit into each account, all at the same time.</summary>
    public Task DepositAsync() => OnEachAsync(partition => new Deposit(_accounts[partition], 1));

    /// <summary>Clients that deposit one time after another, each into one account.</summary>
    public Task RunAsync(int clients, CancellationToken end) =>
        Task.WhenAll(Enumerable.Range(0, clients).Select(client => Task.Run(async () =>
    {
        for (var partition = client % _accounts.Length; !end.IsCancellationRequested;)
        {
            await SendAsync(new Deposit(_accounts[partition], 1));
            lock (_answers[partition])
                _answers[partition].Add(Stopwatch.GetTimestamp());
        }
    }, CancellationToken.None)));

    /// <summary>The longest time in which a partition answered nothing, in milliseconds. Only while nothing runs.</summary>
    public double LongestStall(int partition, long from, long to)
    {
        var answers = _answers[partition].Where(at => at >= from && at < to).Prepend(from).Append(to).ToArray();
        return answers.Zip(answers.Skip(1), (one, next) => Stopwatch.GetElapsedTime(one, next).TotalMilliseconds).Max();
    }

    /// <summary>Answers a second of some partitions. Only while nothing runs.</summary>
    public double PerSecond(IEnumerable<int> partitions, long from, long to) =>
        partitions.Sum(partition => _answers[partition].Count(at => at >= from && at < to)) / Stopwatch.GetElapsedTime(from,
            to).TotalSeconds;

    private Task OnEachAsync<TCommand>(Func<int, TCommand> command)
        where TCommand : notnull => Task.WhenAll(Enumerable.Range(0, _accounts.Length).Select(partition => SendAsync(command(partition))));

    private async Task SendAsync<TCommand>(TCommand command)
        where TCommand : notnull => BenchmarkBook.Accepted(await _book.SendAsync(command, BenchmarkBook.NewId()));
}
