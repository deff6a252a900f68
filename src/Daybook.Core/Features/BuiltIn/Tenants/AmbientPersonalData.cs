namespace Daybook.Core.Features;

/// <summary>The data subjects in the scope of each caller. A tenant's own subjects can also be given by their stored names.</summary>
internal sealed class AmbientPersonalData(ITenantHost host) : IPersonalData
{
    public ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        For(subject).ForgetAsync(subject, cancellationToken);

    public ValueTask<ForgottenSubject> ForgetAsync(
        StreamId subject, RemovalOptions options, CancellationToken cancellationToken = default) =>
        For(subject).ForgetAsync(subject, options, cancellationToken);

    public IAsyncEnumerable<PersonalEvent> EventsOfAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        For(subject).EventsOfAsync(subject, cancellationToken);

    private IPersonalData For(StreamId subject) =>
        host.Ambient.DataScope is var scope && scope.Contains(subject) ? host.AllPersonalData : new TenantPersonalData(host, scope);
}
