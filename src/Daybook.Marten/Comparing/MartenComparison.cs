using System.Globalization;

namespace Daybook.Marten;

/// <summary>The result of comparing one type of aggregate in a book with the Marten store that it was imported from.</summary>
public sealed class MartenComparison
{
    private const int MostListed = 100;

    private readonly List<MartenDifference> _differences = [];

    internal MartenComparison()
    {
    }

    /// <summary>How many of Marten's streams belong to the aggregate. It is 0 if none was found, which may mean a wrong category.</summary>
    public long Streams { get; private set; }

    /// <summary>How many of them are archived and have no document table. The book has folded them, but Marten has no state.</summary>
    public long Archived { get; private set; }

    /// <summary>How many of them have a difference.</summary>
    public long Different { get; private set; }

    /// <summary>The first 100 differences, one for each stream.</summary>
    public IReadOnlyList<MartenDifference> Differences => _differences;

    /// <summary>Returns a line with the counts, and a line for each of the <see cref="Differences"/>.</summary>
    public override string ToString() => string.Join(Environment.NewLine, _differences.Select(each => each.ToString()).Prepend(
        string.Create(CultureInfo.InvariantCulture,
            $"Streams: {Streams:N0}. Different: {Different:N0}. Archived and not compared: {Archived:N0}.")));

    /// <summary>Counts a stream, with its difference if it has one.</summary>
    internal void Add(MartenDifference? difference)
    {
        Streams++;
        if (difference is not null && Different++ < MostListed)
            _differences.Add(difference);
    }

    internal void AddArchived()
    {
        Streams++;
        Archived++;
    }
}
