using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Core.Serialization;

namespace Daybook.Core.Features;

/// <summary>Aggregates as they were at one time.</summary>
/// <param name="Time">That time.</param>
/// <param name="Aggregates">In the order in which they were named.</param>
internal sealed record AsOfReport(DateTimeOffset Time, IReadOnlyList<AsOfRow> Aggregates);

/// <summary>An aggregate as it was at a time.</summary>
/// <param name="Stream">Its stream.</param>
/// <param name="Version">Its version then; 0 if it did not exist yet.</param>
/// <param name="Present">Its version now.</param>
/// <param name="State">Its state then as text; null if it had none.</param>
internal sealed record AsOfRow(string Stream, long Version, long Present, string? State);

/// <summary>Reads aggregates of a running book as of a time.</summary>
internal static class AsOfQuery
{
    /// <summary>The <c>streams</c>, one on each line, as of a <c>time</c> that <see cref="AsOfTime.Parse"/> accepts.</summary>
    public static Query<AsOfReport> States { get; } =
        Query.OfRunningBook("api/as-of?streams&time&[timeZone]", AsOfJson.Default.AsOfReport, ReadAsync);

    private static async Task<AsOfReport> ReadAsync(RunningBook book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var time = AsOfTime.Parse(arguments.Required<string>("time"), arguments.Text("timeZone"));
        var names = arguments.Required<string>("streams").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var model = client.Models.Now;
        var targets = Array.ConvertAll(names, name => new Target(new StreamId(name), model.AggregateOf(new StreamId(name))
            ?? throw arguments.NotFound($"'{name}' does not belong to an aggregate. Use the form CATEGORY/KEY."), Required: false));
        var states = await AsOfFeature.ReadAsync(client, targets, time, cancellationToken).ConfigureAwait(false);
        var json = (model.Codec.Serializer as JsonEventSerializer ?? new JsonEventSerializer()).Options;
        return new AsOfReport(time, [.. targets.Zip(states, RowOf)]);

        AsOfRow RowOf(Target target, PastState past) => past.Present == 0
            ? throw arguments.NotFound(StateHistory.NoStream(target.Stream).Message)
            : new(target.Stream.Value, past.Version, past.Present, past.State is null ? null
                : StoredText.Of(JsonSerializer.SerializeToElement(past.State, json.GetTypeInfo(target.Model.StateType))));
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(AsOfReport))]
internal sealed partial class AsOfJson : JsonSerializerContext;
