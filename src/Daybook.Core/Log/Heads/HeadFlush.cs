using System.Runtime.InteropServices;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The dirty heads of a table at one moment. They are taken in the owner's turn, and written outside of it.</summary>
internal sealed class HeadFlush
{
    private const int PlacesPerList = 128;

    private readonly HeadChanges.Log _changes;

    /// <param name="table">The table.</param>
    /// <param name="end">The <see cref="HeadRun.End"/>.</param>
    public HeadFlush(StreamTable table, JournalOffset end)
    {
        (_changes, End, Heads) = (table.Changes.Capture(), end, new(table.Changes.Heads));
        foreach (var head in _changes.Heads())
        {
            var hot = head.Hot is { IsLoaded: true } loaded ? loaded : null;
            Heads.Add(new CapturedHead(head.Name, head.Change, hot?.Model, hot?.State) { Head = head.Stored });
        }
    }

    public JournalOffset End { get; }

    /// <summary>The number of the last change in it.</summary>
    public long Last => _changes.Last;

    public List<CapturedHead> Heads { get; }

    public async ValueTask WriteAsync(HeadRunWriter writer, CancellationToken cancellationToken)
    {
        var (key, places) = (new byte[HeadKeys.MostBytes], new List<(long Version, Location At)>());
        Heads.Sort(static (one, other) => HeadKeys.Compare(one.Name, other.Name));
        foreach (var stream in Heads)
        {
            writer.Add(HeadKeys.OfHead(stream.Name, key), stream.Head);
            await writer.PaceAsync(cancellationToken).ConfigureAwait(false);
        }
        foreach (var stream in Heads.Where(static stream => stream.Head.Version > PlaceList.ShortStream))
        {
            places.Clear();
            _changes.PlacesOf(stream.Change, places);
            for (var first = 0; first < places.Count; first += PlacesPerList)
            {
                var list = CollectionsMarshal.AsSpan(places).Slice(first, Math.Min(PlacesPerList, places.Count - first));
                writer.Add(HeadKeys.OfPlaces(stream.Name, list[^1].Version, key), list);
            }
            await writer.PaceAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}

/// <summary>A head on its way into a run.</summary>
/// <param name="Name">The stream.</param>
/// <param name="Change">The number of its last change.</param>
/// <param name="Model">What folded its cached state.</param>
/// <param name="State">That state; null if there is none.</param>
internal sealed record CapturedHead(string Name, long Change, AggregateModel? Model, object? State)
{
    public StoredHead Head { get; set; }
}
