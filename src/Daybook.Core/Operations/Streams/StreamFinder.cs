using System.Buffers.Text;
using System.Globalization;
using System.Text;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>Finds streams by the beginning of their names, and by whole keys. It lists partition by partition,
/// and stops when it has enough or has searched for a while.</summary>
internal sealed class StreamFinder(BookClient book, TimeProvider time, string? tenant)
{
    private const int Enough = 100;
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(0.5);

    private readonly (Func<string, bool> Includes, Func<string, string> StoredPrefix) _names =
        tenant is null ? (_ => true, text => text) : BookOperations.NamesOf(tenant);

    /// <summary>With a <c>tenant</c>, finds only its streams, by the keys that it uses.</summary>
    public static Query<FoundStreams> Search { get; } = Query.OfRunningBook(
        "api/streams?[search]&[from]&[tenant]", StreamJson.Default.FoundStreams,
        async (book, arguments, token) => await new StreamFinder(
                await book.ConnectedAsync(token).ConfigureAwait(false), book.Time, arguments.Text("tenant"))
            .FindAsync(arguments.Text("search")?.Trim() ?? "", arguments.Text("from"), token).ConfigureAwait(false));

    /// <param name="text">What names begin with, or a whole key.</param>
    /// <param name="from">Where an earlier search has stopped; null to begin.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    private async Task<FoundStreams> FindAsync(string text, string? from, CancellationToken cancellationToken)
    {
        var found = from is null ? await ByKeyAsync(text, cancellationToken).ConfigureAwait(false) : [];
        var ((partition, place), began) = (PlaceOf(from), time.GetTimestamp());
        var group = tenant is null ? null : book.Partitions.Map.OfGroup(TenantScope.Named(tenant))?.Value;
        for (partition = Math.Max(partition, group ?? 0); partition < (group + 1 ?? book.Partitions.Map.Count);)
        {
            if (found.Count >= Enough || (time.GetElapsedTime(began) > s_timeout && (partition > (group ?? 0) || place != default)))
                return new FoundStreams(found, TextOf(partition, place));
            var page = await book.Partitions.ListStreamsAsync(new PartitionId(partition), _names.StoredPrefix(text), place,
                cancellationToken).ConfigureAwait(false);
            found.AddRange(page.Streams.Select(stream => new StreamRow(stream.Stream.Value, stream.Version.Value, stream.LastEventAt))
                .Where(stream => _names.Includes(stream.Stream) && !found.Exists(other => other.Stream == stream.Stream))
                .OrderBy(stream => stream.Stream, StringComparer.Ordinal));
            (partition, place) = page.Next == default ? (partition + 1, default) : (partition, page.Next);
            if (tenant is not null && place.After is { } last)
                place = new ListCursor(TenantRange.After(TenantScope.Named(tenant), last));
        }
        return new FoundStreams(found, null);
    }

    /// <summary>The aggregates of all categories that have a key.</summary>
    private async Task<List<StreamRow>> ByKeyAsync(string key, CancellationToken cancellationToken)
    {
        var found = new List<StreamRow>();
        if (key.Length == 0 || key.Length > 150)
            return found;
        foreach (var aggregate in book.Models.Now.Aggregates)
        {
            if (_names.StoredPrefix($"{aggregate.Category}/{key}") is not { Length: <= StreamId.MaxLength } name)
                continue;
            var events = book.Partitions.KeptEventsAsync(new StreamId(name), cancellationToken);
            if (await events.FirstOrDefaultAsync(cancellationToken).ConfigureAwait(false) is { } last)
                found.Add(new StreamRow(last.Stream.Value, last.Version.Value, last.Metadata.Time));
        }
        return found;
    }

    private static string TextOf(int partition, ListCursor place) => string.Create(CultureInfo.InvariantCulture,
        $"{partition}.0{(place.After is { } name ? $".{Base64Url.EncodeToString(Encoding.UTF8.GetBytes(name))}" : "")}");

    private static (int Partition, ListCursor Place) PlaceOf(string? from) =>
        from?.Split('.') is [var partition, _, .. var rest]
            && int.TryParse(partition, NumberStyles.None, CultureInfo.InvariantCulture, out var p)
            ? (p, new(rest is [var name] && Base64Url.IsValid(name) ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(name)) : null))
            : default;
}
