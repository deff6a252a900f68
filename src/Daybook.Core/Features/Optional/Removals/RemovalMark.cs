using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Operations;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Tells an open page when to read its data again.</summary>
/// <param name="Mark">A text that changes when a removal starts or ends.</param>
/// <param name="IsRunning">Whether a removal is unfinished.</param>
internal sealed record RemovalMark(string Mark, bool IsRunning)
{
    /// <summary>Every process asks the owner of the first partition, so all of them return the same mark.</summary>
    public static Query<RemovalMark> Latest { get; } =
        Query.OfRunningBook("api/removal-mark", RemovalMarkJson.Default.RemovalMark, ReadAsync);

    /// <summary>The marks are read first. The other way around, a removal could set its last one before it is seen running.</summary>
    private static async Task<RemovalMark> ReadAsync(RunningBook book, QueryArguments _, CancellationToken cancellationToken)
    {
        var marks = await MarksAsync(book, cancellationToken).ConfigureAwait(false);
        var running = await book.QueryAsync(new RemovalsQuery(default), cancellationToken).ConfigureAwait(false);
        return new RemovalMark(string.Join(' ', running.Length > 0 ? running.Select(each => each.Id) : marks), running.Length > 0);
    }

    private static async Task<string[]> MarksAsync(RunningBook book, CancellationToken cancellationToken)
    {
        try
        {
            return await book.QueryAsync(new RemovalMarksQuery(default), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (RpcRequest.IsUnknownKind(e))
        {
            return []; // Daybook 0.6.0 leaves no marks
        }
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(RemovalMark))]
internal sealed partial class RemovalMarkJson : JsonSerializerContext;
