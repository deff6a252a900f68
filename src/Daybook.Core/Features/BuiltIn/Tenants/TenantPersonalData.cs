using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The data subjects of one tenant.</summary>
internal sealed class TenantPersonalData(ITenantHost host, TenantScope scope) : IPersonalData
{
    public ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        ForgetAsync(subject, new RemovalOptions(), cancellationToken);

    public async ValueTask<ForgottenSubject> ForgetAsync(
        StreamId subject, RemovalOptions options, CancellationToken cancellationToken = default)
    {
        var forgotten = await host.AllPersonalData.ForgetAsync(scope.Qualify(subject), options, cancellationToken).ConfigureAwait(false);
        return forgotten with { Subject = subject, Unreachable = scope.Local(forgotten.Unreachable) };
    }

    public IAsyncEnumerable<PersonalEvent> EventsOfAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        host.AllPersonalData.EventsOfAsync(scope.Qualify(subject), cancellationToken).Where(found => scope.Contains(found.Recorded.Stream))
            .Select(found => found with { Recorded = scope.Local(found.Recorded) });
}
