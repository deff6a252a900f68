using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Streams;

/// <summary>The places of one stream's records, from a scan of its journal. A test may falsify them.</summary>
internal sealed class ScannedPlaces : IStreamPlaces
{
    internal List<(long Version, Location At)> All { get; set; } = [];

    internal int Lookups { get; private set; }

    internal DaybookException? Failure { get; set; }

    internal StreamView View { get; private set; } = StreamView.Empty;

    internal static async Task<ScannedPlaces> OfAsync(JournalReader journal, string stream)
    {
        var (places, records) = (new ScannedPlaces(), new RecordReader(journal));
        await foreach (var entry in journal.ReadAsync(journal.Manifest.Start, new JournalOffset(long.MaxValue), default))
        {
            foreach (var at in entry.Places().Select(place => new Location(entry.Ledger, entry.Entry, place)))
            {
                var slices = await records.SlicesAsync(entry, at, default, default);
                places.All.AddRange(slices.Where(slice => slice.Stream.Value == stream).Select(slice => (slice.LastVersion, at)));
            }
        }
        places.View = StreamView.Empty with { Version = places.All[^1].Version, Last = places.All[^1].At };
        return places;
    }

    public ValueTask<IReadOnlyList<(long Version, Location At)>> FindAsync(
        string stream, long from, long to, CancellationToken cancellationToken)
    {
        Lookups++;
        var later = All.Where(place => place.Version >= from).ToList();
        return Failure is null ? new(later[..Math.Min(later.Count, later.Count(place => place.Version <= to) + 1)]) : throw Failure;
    }
}
