using Daybook.Core.Log;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Chooses the accounts of transfers: the same random sequence in every run, each pair in two different partitions.</summary>
internal sealed class TransferMix
{
    private readonly Random _random = new(7);
    private readonly string[] _names;
    private readonly PartitionId[] _partitions;

    /// <summary>The running sums of the accounts' weights; null if all are equally likely.</summary>
    private readonly double[]? _weights;

    public TransferMix(BenchmarkArguments arguments)
    {
        var map = new PartitionMap(arguments.Partitions);
        _names = [.. BenchmarkBook.AccountNames(arguments.Fee ? arguments.Accounts - 1 : arguments.Accounts)];
        _partitions = Array.ConvertAll(_names, name => map.Of(StreamId.For("account", name)));
        if (_partitions.Distinct().Count() < 2)
            throw new ArgumentException("All accounts lie in one partition: take more --accounts.");
        var sum = 0.0;
        if (arguments.Zipf > 0)
            _weights = [.. Enumerable.Range(1, _names.Length).Select(rank => sum += Math.Pow(rank, -arguments.Zipf))];
    }

    /// <summary>The account that collects the fees, and is in no pair; null without <c>--fee</c>.</summary>
    public static string? CollectorOf(BenchmarkArguments arguments) =>
        arguments.Fee ? BenchmarkBook.AccountName(arguments.Accounts - 1) : null;

    public (string From, string To) Next()
    {
        while (true)
        {
            var (from, to) = (Draw(), Draw());
            if (_partitions[from] != _partitions[to])
                return (_names[from], _names[to]);
        }
    }

    /// <summary>Pairs in which no account appears twice. The last few accounts may find no partner.</summary>
    public IEnumerable<(string From, string To)> Disjoint()
    {
        var waiting = new Queue<int>(); // all in one partition
        for (var next = 0; next < _names.Length; next++)
        {
            if (waiting.TryPeek(out var other) && _partitions[other] != _partitions[next])
                yield return (_names[waiting.Dequeue()], _names[next]);
            else
                waiting.Enqueue(next);
        }
    }

    private int Draw()
    {
        if (_weights is null)
            return _random.Next(_names.Length);
        var found = Array.BinarySearch(_weights, _random.NextDouble() * _weights[^1]);
        return found < 0 ? ~found : found;
    }
}
