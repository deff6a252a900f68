using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Asks whether a tenant has a transaction in flight, or a stream locked. Only a sure owner answers, once all that it has decided
/// is durable.</summary>
internal sealed class TenantWorkRequest(TenantScope scope) : Request<bool>
{
    public TenantScope Scope => scope;
}
