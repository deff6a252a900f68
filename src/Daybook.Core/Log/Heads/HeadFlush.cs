using System.Runtime.InteropServices;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The dirty heads of a table at one moment. They are taken in the owner's turn, and written outside of it.</summary>
internal sealed class HeadFlush
{
    private const int PlacesPerList = 128;

    private readonly StreamTable _table;
    private readonly HeadChanges.Log _changes;

    /// <param name="table">The table.</param>
    /// <param name="end">The <see cref="HeadRun.End"/>.</param>
    public HeadFlush(StreamTable table, JournalOffset end)
    {
        (_table, _changes, End) = (table, table.Changes.Capture(), end);
        var (heads, count) = (table.RentCapture(), 0);
        foreach (var head in _changes.Heads())
        {
            var hot = head.Hot is { IsLoaded: true } loaded ? loaded : null;
            heads[count++] = new CapturedHead(head.Name, head.Change, hot?.Model, hot?.State, head.Stored);
        }
        Heads = new(heads, 0, count);
    }

    public JournalOffset End { get; }

    /// <summary>The number of the last change in it.</summary>
    public long Last => _changes.Last;

    public ArraySegment<CapturedHead> Heads { get; private set; }

    /// <summary>Lets a later flush reuse the memory, which saves full garbage collections. Nobody may use the heads afterwards.</summary>
    public void Recycle()
    {
        Heads.AsSpan().Clear();
        _table.ReturnCapture(Heads.Array!);
        Heads = [];
    }

    /// <param name="writer">The new run.</param>
    /// <param name="older">The runs before it.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask WriteAsync(HeadRunWriter writer, OpenHeads older, CancellationToken cancellationToken)
    {
        var (key, places) = (new byte[HeadKeys.MostBytes], new List<(long Version, Location At)>());
        using var sorted = new SortedKeys(Heads);
        foreach (var index in sorted.Order)
        {
            writer.Add(sorted[index], Heads[index].Head);
            await writer.PaceAsync(cancellationToken).ConfigureAwait(false);
        }
        foreach (var stream in sorted.Order.Select(index => Heads[index]).Where(stream => stream.Head.Version > PlaceList.ShortStream))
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
        var noted = sorted.Order.Where(index => !Heads[index].Head.Snapshot.IsNone)
            .Select(index => (Heads[index].Name, Noted: _changes.MilestonesOf(Heads[index].Change)))
            .Where(stream => stream.Noted is not []);
        foreach (var some in noted.Chunk(older.Current.NamesPerLookup))
            await WriteAsync(writer, some, older, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>A milestone that a replay has noted needs the times of the events before that replay, which the older runs have.</summary>
    private static async ValueTask WriteAsync(
        HeadRunWriter writer, (string Name, List<Milestone> Noted)[] streams, OpenHeads older, CancellationToken cancellationToken)
    {
        string[] partial = [.. streams.Where(stream => stream.Noted.Exists(each => each.IsPartial)).Select(stream => stream.Name)];
        var heads = partial is [] ? [] : await older.FindAsync(partial, cancellationToken).ConfigureAwait(false);
        var key = new byte[HeadKeys.MostBytes];
        foreach (var (name, noted) in streams)
        {
            foreach (var milestone in Milestone.Complete(noted, Array.IndexOf(partial, name) is var i and >= 0 ? heads[i] : default))
                writer.Add(HeadKeys.OfMilestone(name, milestone.Latest, milestone.Version, key), milestone);
            await writer.PaceAsync(cancellationToken).ConfigureAwait(false);
        }
    }
}

/// <summary>A head on its way into a run.</summary>
/// <param name="Name">The stream.</param>
/// <param name="Change">The number of its last change.</param>
/// <param name="Model">What folded its cached state.</param>
/// <param name="State">That state; null if there is none.</param>
/// <param name="Head">What the run gets.</param>
internal record struct CapturedHead(string Name, long Change, AggregateModel? Model, object? State, StoredHead Head);
