using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Core.Consumers;

/// <summary>The record of a named subscription.</summary>
/// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it cannot be a name.</exception>
internal sealed class SubscriptionRecord(ISubscriptionRecords records, string name)
{
    public string Name { get; } = name is { Length: > 0 and <= 100 } && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_')
        ? name
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{name}' is not a valid subscription name: 1 to 100 letters, digits, '-' and '_' are allowed.");

    /// <summary>The id of the subscriber that writes; null for any other writer.</summary>
    public string? Member { get; init; }

    public async ValueTask<SubscriptionState?> ReadAsync(CancellationToken cancellationToken) =>
        await records.RecordAsync(Name, null, cancellationToken).ConfigureAwait(false) is { } found ? SubscriptionState.Parse(found)
            : null;

    /// <summary>Changes the record, and begins again when somebody else did meanwhile.</summary>
    /// <param name="change">Gets null when there is no record. What it got, returned as it is, is not written.</param>
    /// <param name="cancellationToken">Stops trying.</param>
    /// <returns>What the record holds now.</returns>
    public async ValueTask<SubscriptionState?> ChangeAsync(Func<SubscriptionState?, SubscriptionState?> change,
        CancellationToken cancellationToken)
    {
        var record = await records.RecordAsync(Name, null, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            var found = record is null ? null : SubscriptionState.Parse(record);
            var changed = change(found);
            if (changed is null || ReferenceEquals(changed, found))
                return found;
            var bytes = changed.ToBytes();
            var write = new RecordChange(bytes, record?.Version)
            {
                Partitions = Member is null ? null : HeldIn(found).Union(HeldIn(changed)),
            };
            record = await records.RecordAsync(Name, write, cancellationToken).ConfigureAwait(false);
            if (record is not null && record.Value.Span.SequenceEqual(bytes))
                return changed;
        }
    }

    private IEnumerable<int> HeldIn(SubscriptionState? state) => state?.Find(Member!)?.Partitions ?? [];
}
