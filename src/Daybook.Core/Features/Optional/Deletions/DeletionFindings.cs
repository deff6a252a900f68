using System.Globalization;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Turns what the partitions have found into a report, with the names that the caller uses.</summary>
internal sealed class DeletionFindings(Dictionary<TraceKey, long> found, TenantScope scope, BookModel model)
{
    public DeletionReport Report(string[] streams) => new()
    {
        Aggregates = [.. streams.Select(Describe)],
        Copies = [.. Of(TraceKind.Copy).Where(key => key.Holder.Length > 0)
            .Select(key => new KeptCopies { Stream = Local(key.Holder), Of = Local(key.Stream), Events = found[key] })],
        Remains = [.. Remains(streams)],
    };

    private DeletedStream Describe(string stream) => new()
    {
        Stream = Local(stream), WasDeleted = Count(TraceKind.Tombstone, stream) > 0, Version = Count(TraceKind.Version, stream),
        Snapshots = Count(TraceKind.Snapshot, stream), Timers = Count(TraceKind.Timer, stream),
        Rejections = Count(TraceKind.Rejection, stream),
    };

    private IEnumerable<string> Remains(string[] streams)
    {
        if (streams.Any(stream => model.AggregateOf(new StreamId(stream))?.HoldsPersonalData == true))
            yield return "A key of personal data stays unless its subject is a deleted aggregate, and no other event needs it. Forget " +
                "any other subject to make its data unreadable in earlier backups.";
        foreach (var key in Of(TraceKind.Copy).Where(key => key.Holder.Length == 0))
            yield return string.Create(CultureInfo.InvariantCulture, $"Further streams keep {found[key]} events of {Local(key.Stream)}.");
        if (Of(TraceKind.Copy).Any())
            yield return "Readers, projections and dead letters still get the events that other aggregates keep.";
        foreach (var stream in Of(TraceKind.Claim).Select(key => key.Stream).Distinct())
            yield return $"The unique values of {Local(stream)} become free. Their claims stay, and can confirm a guess of a value.";
        if (Of(TraceKind.SharedCommand).Any())
            yield return "Other aggregates keep their side of shared commands, with its metadata.";
        if (Of(TraceKind.Truncation).Any())
            yield return "Copies and unique values from before the truncation stay too, and are not listed here.";
        yield return "The book keeps each aggregate's name, and the ids and times of its commands.";
    }

    private IEnumerable<TraceKey> Of(TraceKind kind) => found.Keys.Where(key => key.Kind == kind)
        .OrderBy(key => key.Stream, StringComparer.Ordinal).ThenBy(key => key.Holder, StringComparer.Ordinal);

    private long Count(TraceKind kind, string stream) => found.GetValueOrDefault(new(kind, stream));

    private StreamId Local(string stream) => scope.Local(new StreamId(stream));
}
