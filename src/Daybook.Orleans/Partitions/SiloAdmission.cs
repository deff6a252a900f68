namespace Daybook.Orleans.Partitions;

/// <summary>Fails the start of a silo of another book before it becomes a member. If its store opens only later, or no silo responds in
/// time, the <see cref="PartitionKeeper"/> refuses it instead.</summary>
internal sealed class SiloAdmission(IBookHost host, BookSilos silos, RemoteSilos remote) : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    /// <summary>Runs when the silo can send, and before Orleans writes its row.</summary>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(SiloAdmission), ServiceLifecycleStage.RuntimeGrainServices + 1, AdmitAsync, _ => Task.CompletedTask);

    private async Task AdmitAsync(CancellationToken cancellationToken)
    {
        if (host.Node.Stores?.Id is not { } own)
            return;
        var asked = silos.AllActive().Where(silo => !silo.Endpoint.Equals(silos.Self.Endpoint))
            .Select(silo => (Silo: silo, Book: remote.BookOfAsync(silo))).ToList();
        Task all = Task.WhenAll(asked.Select(each => each.Book));
        await all.WaitAsync(s_patience, TimeProvider.System, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var known = asked.FindAll(each => each.Book is { IsCompletedSuccessfully: true, Result: not null });
        if (known is [var (other, book), ..] && known.TrueForAll(each => each.Book.Result != own))
            throw SiloPlacer.OtherBook(own, book.Result, BookSilos.AddressOf(other));
    }
}
