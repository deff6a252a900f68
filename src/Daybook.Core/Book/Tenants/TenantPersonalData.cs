using Daybook.Core.Model;

namespace Daybook;

/// <summary>The data subjects of one tenant.</summary>
internal sealed class TenantPersonalData(IBookHost host, TenantScope scope) : IPersonalData
{
    private IPersonalData All => host.Local?.PersonalData ?? throw new DaybookException(ErrorCode.InvalidArgument,
        "Personal data cannot be managed from a client. Make the call in a process that opens the book, such as a silo.");

    public async ValueTask<ForgottenSubject> ForgetAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        await All.ForgetAsync(scope.Qualify(subject), cancellationToken).ConfigureAwait(false) with { Subject = subject };

    public IAsyncEnumerable<PersonalEvent> EventsOfAsync(StreamId subject, CancellationToken cancellationToken = default) =>
        All.EventsOfAsync(scope.Qualify(subject), cancellationToken).Where(found => scope.Contains(found.Recorded.Stream))
            .Select(found => found with { Recorded = scope.Local(found.Recorded) });
}
