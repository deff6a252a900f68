using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Daybook.Projections;

namespace Daybook.Releases.Samples;

/// <summary>Reads a book into lines of text, by the members that every release has.</summary>
internal static class BookReading
{
    public static async Task<string> StateAsync<TState>(
        this IDaybook book, object key, long? at = null, Func<TState, object>? show = null)
        where TState : class
    {
        var read = await book.ReadAsync<TState>(key, at is { } version ? new StreamVersion(version) : null);
        var state = read.State is { } found ? JsonSerializer.Serialize(show?.Invoke(found) ?? found) : "absent";
        return $"state {read.Stream.Value}, version {read.Version.Value}: {state}";
    }

    /// <summary>The events of a stream, newest first, as far as they are kept.</summary>
    public static async Task<List<string>> EventsAsync(this Book book, string stream, bool withPositions = true)
    {
        var lines = new List<string>();
        try
        {
            await foreach (var e in book.Streams.ReadAsync(new StreamId(stream), direction: ReadDirection.Backwards))
                lines.Add(Describe(e) + (withPositions ? $" at {e.Position.Partition.Value}@{e.Position.Offset.Value}" : ""));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            lines.Add($"earlier events of {stream} are gone");
        }
        return lines;
    }

    public static IAsyncEnumerable<string> DocumentsAsync<TDocument>(this Book book)
        where TDocument : class =>
        book.ReadModel<TDocument>().QueryAsync().Select(row => $"document {row.Key}: {JsonSerializer.Serialize(row.Value)}");

    /// <summary>Waits until transactions have reached their participants, and projections and reactions have caught up, or are parked
    /// or paused.</summary>
    public static Task SettleAsync(this Book book)
    {
        var (last, calm) = (-1L, 0);
        return UntilAsync("the book has settled", () =>
        {
            var end = book.Partitions.Sum(partition => partition.Head?.Value ?? 0);
            (calm, last) = (end == last && book.Projections.Status.All(status => IsSettled(book, status)) ? calm + 1 : 0, end);
            return Task.FromResult(calm == 3);
        }, () => string.Concat(book.Projections.Status.Where(status => !IsSettled(book, status)).Select(status => $"\n{status}")));
    }

    /// <exception cref="TimeoutException">The condition did not come true within a time that only a hang takes.</exception>
    public static async Task UntilAsync(string what, Func<Task<bool>> condition, Func<string>? details = null)
    {
        for (var began = Stopwatch.GetTimestamp(); !await condition(); await Task.Delay(10))
        {
            if (Stopwatch.GetElapsedTime(began) > TimeSpan.FromMinutes(1))
                throw new TimeoutException($"Timed out while waiting until {what}.{details?.Invoke()}");
        }
    }

    private static bool IsSettled(Book book, ProjectionStatus status) => status.State switch
    {
        ProjectionState.Stopped => throw new InvalidOperationException($"'{status.Projection.Name}' has stopped: {status.Error}"),
#if !BEFORE_0_6_0
        ProjectionState.Paused => true,
#endif
        ProjectionState.Running => status.Checkpoint == book.Partitions[status.Partition.Value].Head,
        var state => state == ProjectionState.Parked,
    };

    private static string Describe(RecordedEvent e)
    {
        var metadata = e.Metadata;
        return $"event {e.Stream.Value} {e.Version.Value}: {e.Type} {Encoding.UTF8.GetString(e.Data.Span)} by {metadata.CommandId.Value} " +
            $"on {metadata.Time:O} ({metadata.Tenant}, {metadata.CorrelationId}, {metadata.CausationId})";
    }
}
