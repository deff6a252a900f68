using System.Numerics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>What is known about a closed ledger that has been read.</summary>
/// <param name="Due">When to read it again.</param>
/// <param name="Times">How far time had come at its end.</param>
/// <param name="HasFailed">Whether events stay that should go. The next owner tries again at once, since it may run other code.</param>
internal readonly record struct LedgerLook(DateTimeOffset Due, LedgerTimes Times, bool HasFailed = false);

/// <summary>
/// When to read each closed ledger of a partition again. It is recorded, so that a new owner does not read them all. The record has a
/// bounded size: neighbors share a span, which is due when the first of them is.
/// </summary>
/// <param name="coordinator">Where the record is.</param>
/// <param name="partition">The partition.</param>
/// <param name="policies">Identifies what expires. A record for other policies is ignored.</param>
internal sealed class ExpirySchedule(ICoordinator coordinator, PartitionId partition, string policies)
{
    private const int MostSpans = 256;
    private static readonly TimeSpan s_clockSkew = TimeSpan.FromMinutes(5);

    private readonly Dictionary<LedgerId, LedgerLook> _looks = [];
    private DateTimeOffset _latest;

    public string Policies => policies;

    /// <summary>How many looks are not recorded yet.</summary>
    public int Unsaved { get; private set; }

    /// <summary>A ledger that was never read is due.</summary>
    public LedgerLook Of(LedgerId ledger) => _looks.GetValueOrDefault(ledger);

    public void Note(LedgerId ledger, LedgerLook look, DateTimeOffset now)
    {
        (_looks[ledger], _latest) = (look, now > _latest ? now : _latest);
        Unsaved++;
    }

    /// <summary>Reads the record. It is ignored if a clock that was ahead has written it, because it would delay expiry.</summary>
    public async ValueTask LoadAsync(IReadOnlyList<JournalLedger> ledgers, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var record = await CheckRecords.Retention(partition).ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);
        if (CheckRecords.Parse(record, ExpiryJson.Default.ExpiryRecord) is not { } stored || stored.Policies != policies
            || stored.Written > now + s_clockSkew)
            return;
        var (places, next) = (ledgers.SkipLast(1).Index().ToDictionary(each => each.Item.Id.Value, each => each.Index), 0);
        var kept = stored.Spans.SkipWhile(span => !places.ContainsKey(span.Last)); // the first may be truncated
        foreach (var span in kept.TakeWhile(span => places.ContainsKey(span.Last)))
        {
            for (; next <= places[span.Last]; next++)
                _looks[ledgers[next].Id] = new LedgerLook(span.Due, new LedgerTimes(span.Latest, span.Newest));
        }
        _latest = stored.Written;
    }

    public async ValueTask SaveAsync(IReadOnlyList<JournalLedger> ledgers, CancellationToken cancellationToken)
    {
        var read = ledgers.Select(link => link.Id).TakeWhile(_looks.ContainsKey).ToList();
        var settled = read.TakeWhile(ledger => _looks[ledger].Due == DateTimeOffset.MaxValue).Count();

        // The bounds of the spans stay the same from owner to owner. Otherwise an early time would spread to ever more ledgers.
        var length = (int)BitOperations.RoundUpToPowerOf2((uint)((read.Count - settled) / MostSpans) + 1);
        var spans = read.Index().GroupBy(each => each.Index < settled ? -1 : each.Index / length, each => each.Item).Select(SpanOf);
        var bytes = JsonSerializer.SerializeToUtf8Bytes(
            new ExpiryRecord(CheckRecords.Format, policies, _latest, [.. spans]), ExpiryJson.Default.ExpiryRecord);
        await CheckRecords.Retention(partition).ChangeAsync(coordinator, _ => bytes, cancellationToken).ConfigureAwait(false);
        Unsaved = 0;
    }

    private ExpirySpan SpanOf(IEnumerable<LedgerId> ledgers)
    {
        var last = ledgers.Last();
        var due = ledgers.Select(Of).Min(look => look.HasFailed ? default : look.Due);
        return new ExpirySpan(last.Value, due, Of(last).Times.Latest, Of(last).Times.Newest);
    }
}

/// <summary>An <see cref="ExpirySchedule"/> as it is stored.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Policies">Identifies what expires.</param>
/// <param name="Written">The latest time at which a ledger was read.</param>
/// <param name="Spans">The ledgers that were read, from the start of the journal.</param>
internal sealed record ExpiryRecord(int Format, string Policies, DateTimeOffset Written, ExpirySpan[] Spans) : ICheckRecord
{
    public bool IsWhole() => Spans.All(span => span is not null);
}

/// <summary>The ledgers after the previous span, up to the one with the id <paramref name="Last"/>, and the times at their end.</summary>
internal sealed record ExpirySpan(long Last, DateTimeOffset Due, DateTimeOffset Latest, DateTimeOffset Newest);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(ExpiryRecord))]
internal sealed partial class ExpiryJson : JsonSerializerContext;
