using Daybook.Core.Consumers;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Names the copies that no removal can reach.</summary>
internal sealed class OutsideCopies(Book book) : IDataPlace
{
    public async ValueTask CheckAsync(
        PartitionOwner owner, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken)
    {
        if (owner.Id != default)
            return;
        findings.Remains(scope.Kind == RemovalKind.Forgetting
            ? "Earlier backups of the keys still decrypt the data, and earlier backups of the book have what was not encrypted."
            : "Earlier backups, exports and clones keep the data.");
        findings.Remains("So may your logs and traces, and the stores' own logs, dead rows, standbys and freed disk blocks.");
        var effects = book.Running.Sets.SelectMany(set => set.Models.Opening.Value?.Projections ?? [])
            .Where(each => each.Kind.Has(ConsumerTraits.HoldsSuspension) && each.Writer.Projection != FailedTimers.Id)
            .Select(each => $"{each.Kind.Name} '{each.Writer.Projection.PlainName}'");
        var subscriptions = (await book.Running.Registry.SubscriptionsAsync(cancellationToken).ConfigureAwait(false))
            .Where(each => each.Filter?.Tenant is not { } tenant || tenant == scope.Tenant).Select(each => $"subscription '{each.Name}'");
        if (effects.Concat(subscriptions).Order(StringComparer.Ordinal).ToList() is [_, ..] consumers)
            findings.Remains($"Other systems keep what these consumers have passed on: {string.Join(", ", consumers)}.");
    }
}
