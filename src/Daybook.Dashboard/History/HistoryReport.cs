using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Dashboard.History;

/// <summary>The commands that this process has sent recently.</summary>
/// <param name="Seconds">The last whole seconds, oldest first: accepted, rejected, failed, median and 99th percentile in milliseconds.
/// Null for a second that was not measured.</param>
/// <param name="Rejections">The commands that were not accepted, newest first.</param>
/// <param name="HasPaused">Whether commands went uncounted because the process was busy.</param>
internal sealed record HistoryReport(double[]?[] Seconds, RejectionRow[] Rejections, bool HasPaused);

/// <summary>The commands of one type that ended the same way.</summary>
/// <param name="Command">The name of the type.</param>
/// <param name="Outcome">The tag <c>daybook.outcome</c> of the metric.</param>
/// <param name="Count">How many were measured.</param>
/// <param name="Last">When the last one ended.</param>
internal sealed record RejectionRow(string Command, string Outcome, long Count, DateTimeOffset Last);

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(HistoryReport))]
internal sealed partial class HistoryJson : JsonSerializerContext;
