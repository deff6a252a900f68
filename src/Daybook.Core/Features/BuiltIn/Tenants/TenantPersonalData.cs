using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The data subjects of one tenant.</summary>
internal sealed class TenantPersonalData(ITenantHost host, TenantScope scope) : IPersonalData
{
    public async ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        await host.AllPersonalData.ForgetAsync(scope.Qualify(subject), cancellationToken).ConfigureAwait(false) with { Subject = subject };

    public IAsyncEnumerable<PersonalEvent> EventsOfAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        host.AllPersonalData.EventsOfAsync(scope.Qualify(subject), cancellationToken).Where(found => scope.Contains(found.Recorded.Stream))
            .Select(found => found with { Recorded = scope.Local(found.Recorded) });
}
