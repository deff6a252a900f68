using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records.Batches;

internal static class StoredStreams
{
    public static async IAsyncEnumerable<RecordedEvent> ReadAsync(this StoredPartition partition, StreamId stream, long from)
    {
        var view = await partition.ViewOfAsync(stream, default);
        await foreach (var each in partition.Reader.ForwardsAsync(stream.Value, view, from, default))
            yield return each;
    }

    public static async IAsyncEnumerable<RecordedEvent> ReadBackwardsAsync(this StoredPartition partition, StreamId stream)
    {
        var view = await partition.ViewOfAsync(stream, default);
        await foreach (var each in partition.Reader.BackwardsAsync(stream.Value, view, long.MaxValue, default))
            yield return each;
    }
}
