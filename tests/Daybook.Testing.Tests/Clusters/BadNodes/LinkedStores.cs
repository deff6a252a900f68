using Daybook.Messaging;
using Daybook.Scheduling;
using Daybook.Subjects;
using Daybook.Testing.Clusters;
using Daybook.Tiering;

namespace Daybook.Testing.Tests.Clusters;

internal sealed class LinkedKeys(ISubjectKeyStore store, SimulatedLink link, Scheduler process) : ISubjectKeyStore
{
    public bool IsShared => true;

    public ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects, CancellationToken cancellationToken) =>
        link.CallAsync(process, () => store.FindAsync(subjects, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys, CancellationToken cancellationToken) =>
        link.ForWrite().CallAsync(process, () => store.AddAsync(keys, cancellationToken), cancellationToken);

    public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken) =>
        link.ForWrite().CallAsync(process, () => store.EraseAsync(subject, at, cancellationToken), cancellationToken);

    public ValueTask DeleteAsync(IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken) =>
        link.ForWrite().CallAsync(process, () => store.DeleteAsync(subjects, at, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken) =>
        link.CallAsync(process, () => store.ListAsync(after, cancellationToken), cancellationToken);

    public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken) =>
        link.CallAsync(process, () => store.ForgottenAsync(after, cancellationToken), cancellationToken);
}

internal sealed class LinkedUnderStore(IUnderStore store, SimulatedLink link, Scheduler process) : IUnderStore
{
    public string Place => store.Place;

    public ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken) =>
        link.ForWrite().CallAsync(process, () => store.PutAsync(name, content, cancellationToken), cancellationToken);

    public ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken) =>
        link.CallAsync(process, () => store.ReadAsync(name, offset, destination, cancellationToken), cancellationToken);

    public IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken) =>
        store.ListAsync(prefix, cancellationToken);

    public ValueTask DeleteAsync(string name, CancellationToken cancellationToken) =>
        link.ForWrite().CallAsync(process, () => store.DeleteAsync(name, cancellationToken), cancellationToken);
}

/// <summary>A dependency that no probe knows.</summary>
internal sealed class LinkedBroker(SimulatedLink link, Scheduler process) : IBroker, IPublisher
{
    public LastMessage? Last => null;

    public ValueTask<IPublisher> ClaimAsync(Producer producer, CancellationToken cancellationToken) =>
        link.CallAsync(process, () => new ValueTask<IPublisher>(this), cancellationToken);

    public ValueTask PublishAsync(IReadOnlyList<OutgoingMessage> messages, CancellationToken cancellationToken) =>
        link.ForWrite().PassAsync(LinkFault.Both, process, cancellationToken);

    public ValueTask DisposeAsync() => default;
}
