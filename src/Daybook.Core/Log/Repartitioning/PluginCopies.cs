using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Coordination;
using Daybook.Ledgers;

namespace Daybook.Core.Log;

/// <summary>Copies the ledgers with the files of plugins into a re-partitioned book, where they get other ids.</summary>
/// <param name="from">The old book.</param>
/// <param name="to">The new book, with its id.</param>
internal sealed class PluginCopies(StoredBook from, StoredBook to)
{
    /// <summary>The member by which the record names a ledger, at any depth.</summary>
    private const string LedgerMember = "Ledger";

    /// <summary>Stands for a ledger that the old book lacks. Its own id could be that of another ledger in the new book.</summary>
    private const long Missing = long.MaxValue;

    private readonly Dictionary<long, long> _copies = [];

    /// <summary>Copies the ledgers, and replaces the record of plugins among the carried records with one that names the copies.</summary>
    public async ValueTask MoveAsync(List<CoordinationRecord> records, CancellationToken cancellationToken)
    {
        var at = records.FindIndex(record => record.Key == BookKeys.Plugins);
        if (at < 0 || TryParse(records[at]) is not { } agreed)
            return;
        foreach (var plugin in ObjectsIn(agreed).ToList())
        {
            if (plugin[LedgerMember] is not JsonValue value || !value.TryGetValue(out long ledger) || ledger < 0)
                continue;
            if (!_copies.TryGetValue(ledger, out var copy))
                _copies[ledger] = copy = await CopyAsync(new LedgerId(ledger), cancellationToken).ConfigureAwait(false);
            plugin[LedgerMember] = copy;
        }
        records[at] = new CoordinationRecord(BookKeys.Plugins, Encoding.UTF8.GetBytes(agreed.ToJsonString()), 0);
    }

    /// <summary>A damaged record is carried as it is, and reported by whoever loads plugins.</summary>
    private static JsonNode? TryParse(CoordinationRecord record)
    {
        try
        {
            return JsonNode.Parse(record.Value.Span);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static IEnumerable<JsonObject> ObjectsIn(JsonNode? node) => node switch
    {
        JsonObject members => members.SelectMany(member => ObjectsIn(member.Value)).Prepend(members),
        JsonArray items => items.SelectMany(ObjectsIn),
        _ => [],
    };

    private async ValueTask<long> CopyAsync(LedgerId ledger, CancellationToken cancellationToken)
    {
        if (await from.Ledgers.TryOpenAsync(ledger, cancellationToken).ConfigureAwait(false) is not { } reader)
            return Missing;
        if (LedgerOrigin.TryRead(reader.Metadata.Span) is { Purpose: not LedgerPurpose.Plugin })
            return Missing;
        var writer = await to.CreatePluginLedgerAsync(cancellationToken).ConfigureAwait(false);
        var copier = new LedgerCopier(writer);
        await using var closing = copier.ConfigureAwait(false);
        await copier.CatchUpAsync(reader, cancellationToken).ConfigureAwait(false);
        return writer.Id.Value;
    }
}
