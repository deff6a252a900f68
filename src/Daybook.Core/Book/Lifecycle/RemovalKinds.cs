using Daybook.Core.Features;
using Daybook.Core.Log;

namespace Daybook;

/// <summary>Lists the kinds of orders that remove stored bytes.</summary>
internal static class RemovalKinds
{
    public static Removal For(RemovalOrder order, RemovalContext context) => order.Kind switch
    {
        RedactionPlan.Kind => new PartitionRedaction(RedactionPlan.Parse(order.Content), context),
        JournalRemoval.Kind => ((TenantDesk)context.Host.Local.Tenants).RemovalFor(order, context),
        _ => throw new DaybookException(ErrorCode.NewerFormat,
            $"This version does not know removals of the kind '{order.Kind}'. Run the version that started it."),
    };
}
