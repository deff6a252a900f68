using System.Text.Json.Serialization;
using Daybook.Core.Rpc;

namespace Daybook.Dashboard.Outcomes;

[JsonSourceGenerationOptions(System.Text.Json.JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(OutcomeReport))]
[JsonSerializable(typeof(TransactionsReport))]
internal sealed partial class OutcomeJson : JsonSerializerContext;
