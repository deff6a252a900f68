using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;

namespace Daybook.Core.Operations;

/// <summary>The paused consumers of a book, including those that no process runs.</summary>
internal static class PauseList
{
    public static Query<IReadOnlyList<PausedConsumer>> All { get; } =
        Query.OfAnyBook("api/pauses", PauseListJson.Default.IReadOnlyListPausedConsumer, ListAsync);

    private static async Task<IReadOnlyList<PausedConsumer>> ListAsync(IBookSource book, QueryArguments _, CancellationToken token)
    {
        if (book.Stored is not { } stored)
        {
            var client = await ((RunningBook)book).ConnectedAsync(token).ConfigureAwait(false);
            return await new ConsumerControl(client.Partitions).ListAsync(token).ConfigureAwait(false);
        }
        if (book is not RunningBook)
            await stored.CountPartitionsAsync(token).ConfigureAwait(false); // a wrong address must not look like an empty list
        var record = await PauseRecord.ReadAsync(stored.Coordinator, token).ConfigureAwait(false);
        return [.. record.Consumers.Select(each => new PausedConsumer(each.Name, each.Since, each.Reason))];
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<PausedConsumer>))]
internal sealed partial class PauseListJson : JsonSerializerContext;
