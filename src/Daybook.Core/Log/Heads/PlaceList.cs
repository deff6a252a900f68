using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The stored form of the places of some consecutive records of a stream, each with the version that the record gave it. The first is
/// absolute and most others are differences, so two lists can be joined without decoding them.
/// </summary>
internal static class PlaceList
{
    /// <summary>Streams up to this version have no list: following their chain costs no more than looking one up.</summary>
    public const int ShortStream = 4;

    /// <summary>The places from a version to another and the first one after them, in order and each once.</summary>
    public static List<(long Version, Location At)> Between(IEnumerable<(long Version, Location At)> places, long from, long to)
    {
        var sorted = places.Where(place => place.Version >= from).DistinctBy(place => place.Version)
            .OrderBy(place => place.Version).ToList();
        return sorted.FindIndex(place => place.Version > to) is var after and >= 0 ? sorted[..(after + 1)] : sorted;
    }

    public static void Write(RecordEncoder encoder, ReadOnlySpan<(long Version, Location At)> places)
    {
        (long Version, Location At) before = default;
        foreach (var (version, at) in places)
        {
            if (before.At.IsNone || at.Ledger != before.At.Ledger || at.Entry < before.At.Entry)
            {
                encoder.WriteVarint(version << 1 | 1);
                encoder.WriteLocation(at);
            }
            else
            {
                encoder.WriteVarint((version - before.Version) << 1);
                encoder.WriteVarint(at.Entry - before.At.Entry);
                encoder.WriteVarint(at.Byte);
            }
            before = (version, at);
        }
    }

    public static void Read(ReadOnlySpan<byte> list, List<(long Version, Location At)> places)
    {
        (long Version, Location At) place = default;
        for (var decoder = new RecordDecoder(list); !decoder.AtEnd;)
        {
            var tag = decoder.ReadVarint();
            place = (tag & 1) != 0 ? (tag >> 1, decoder.ReadLocation())
                : (place.Version + (tag >> 1), new(place.At.Ledger, place.At.Entry + (uint)decoder.ReadVarint(), decoder.ReadCount()));
            places.Add(place);
        }
    }
}
