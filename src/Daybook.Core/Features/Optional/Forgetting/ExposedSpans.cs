using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>The records of a journal from one offset up to, but not including, another.</summary>
internal readonly record struct RecordSpan(long First, long Next);

/// <summary>Where <see cref="UnerasedEvents"/> has found anybody's data in a partition, so that it need not read the rest again.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Marks">A hash of the marks that were searched for.</param>
/// <param name="Next">The records before this offset were searched.</param>
/// <param name="Spans">Those that may have such data, in order.</param>
internal sealed record ExposedSpans(int Format, string Marks, long Next, List<RecordSpan> Spans) : ICheckRecord
{
    /// <summary>So many fit into a record.</summary>
    private const int MostSpans = 1000;

    public static ExposedSpans None(string marks) => new(CheckRecords.Format, marks, 0, []);

    public static async ValueTask<ExposedSpans> ReadAsync(
        ICoordinator coordinator, PartitionId partition, string marks, CancellationToken cancellationToken)
    {
        var record = await CheckRecords.Exposed(partition).ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);
        var stored = CheckRecords.Parse(record, ExposedSpansJson.Default.ExposedSpans);
        return stored?.Marks == marks ? stored : None(marks);
    }

    public bool IsWhole() => Spans is not null;

    /// <summary>What a search must read of a journal. One that has become shorter is read whole.</summary>
    public IEnumerable<RecordSpan> Within(long start, long end) => (Next > end ? [new(start, end)] : Spans.Append(new(Next, end)))
        .Select(span => span with { First = Math.Max(span.First, start) });

    /// <summary>Adds a span that follows all others.</summary>
    public void Add(RecordSpan span)
    {
        if (Spans is [.., var last] && (last.Next == span.First || Spans.Count == MostSpans))
            Spans[^1] = last with { Next = span.Next };
        else
            Spans.Add(span);
    }

    public Task WriteAsync(ICoordinator coordinator, PartitionId partition, CancellationToken cancellationToken) =>
        CheckRecords.Exposed(partition).ChangeAsync(
            coordinator, _ => JsonSerializer.SerializeToUtf8Bytes(this, ExposedSpansJson.Default.ExposedSpans), cancellationToken);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ExposedSpans))]
internal sealed partial class ExposedSpansJson : JsonSerializerContext;
