using Daybook.Core.Log;

namespace Daybook.Benchmarks.Scenarios;

/// <summary>Chooses the accounts of transfers, with the same random sequence in every run. Without groups, the two accounts are in
/// different partitions if there are several.</summary>
internal sealed class TransferMix
{
    private readonly Random _random = new(7);
    private readonly string[] _names;
    private readonly int _groups;
    private readonly double _crossing;

    /// <summary>Without groups, the accounts of a pair differ in this: their partition, or their number if there is only one.</summary>
    private readonly int[] _places;

    /// <summary>The running sums of the accounts' weights; null if all are equally likely.</summary>
    private readonly double[]? _weights;

    public TransferMix(BenchmarkArguments arguments)
    {
        var map = new PartitionMap(arguments.Partitions);
        (_groups, _crossing) = (arguments.Groups, arguments.Crossing ?? 0);
        _names = [.. BenchmarkBook.AccountNames(arguments.Fee ? arguments.Accounts - 1 : arguments.Accounts, _groups)];
        _places = [.. _names.Select((name, i) => map.Count == 1 || _groups > 0 ? i : map.Of(StreamId.For("account", name)).Value)];
        if (_places.Distinct().Count() < 2)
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
        var (from, to) = _groups == 0 ? DrawApart() : _random.NextDouble() < _crossing ? DrawAcrossGroups() : DrawWithinGroup();
        return (_names[from], _names[to]);
    }

    /// <summary>Pairs in which no account appears twice. The last few accounts may find no partner.</summary>
    public IEnumerable<(string From, string To)> Disjoint()
    {
        var waiting = new Queue<int>(); // all in one partition
        for (var next = 0; next < _names.Length; next++)
        {
            if (waiting.TryPeek(out var other) && _places[other] != _places[next])
                yield return (_names[waiting.Dequeue()], _names[next]);
            else
                waiting.Enqueue(next);
        }
    }

    private (int From, int To) DrawApart() => DrawUntil((from, to) => _places[from] != _places[to]);

    /// <summary>Two groups may share a partition, as they would in an application.</summary>
    private (int From, int To) DrawAcrossGroups() => DrawUntil((from, to) => from % _groups != to % _groups);

    private (int From, int To) DrawWithinGroup()
    {
        var from = Draw();
        var (place, group) = Math.DivRem(from, _groups);
        var size = (_names.Length - group + _groups - 1) / _groups;
        return (from, group + ((place + _random.Next(1, size)) % size * _groups));
    }

    private (int From, int To) DrawUntil(Func<int, int, bool> isPair)
    {
        while (true)
        {
            var (from, to) = (Draw(), Draw());
            if (isPair(from, to))
                return (from, to);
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
