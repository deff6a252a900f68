using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Asks the places and consumers of one partition about a removal that has not started. It writes nothing.</summary>
internal sealed class PlaceSurvey(Book book, PartitionOwner owner, Removal removal) : IDataSurvey
{
    private readonly RemovalFindings _findings = new();

    public IDataEditor Editor => removal;

    /// <exception cref="DaybookException"><see cref="ErrorCode.NotOwner"/>: the ownership has ended meanwhile.</exception>
    public async ValueTask<RemovalFindings> RunAsync(RemovalCaller[] callers, CancellationToken cancellationToken)
    {
        using var owning = CancellationTokenSource.CreateLinkedTokenSource(owner.Ended, cancellationToken);
        try
        {
            if (removal.Scope.DeletesEvents) // first, because a consumer may leave a dead letter
                await WaitForConsumersAsync(callers, owning.Token).ConfigureAwait(false);
            var ofConsumers = _findings.Obstacles.Count;
            foreach (var place in book.Removals.Places)
            {
                await place.CheckAsync(owner, removal.Scope, _findings, owning.Token).ConfigureAwait(false);
                if (removal.Scope.DeletesEvents) // a redaction has its own search
                    await place.SurveyAsync(owner, this, owning.Token).ConfigureAwait(false);
            }
            if (removal is { Scope.Force: true, EditsRecords: true } && _findings.Obstacles.Count > ofConsumers
                && !await book.Level.IsFinalizedAsync(owning.Token).ConfigureAwait(false))
                _findings.Refuse($"{_findings.Obstacles[ofConsumers]} To proceed anyway, run 'daybook upgrade finalize' first.");
            return _findings;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && owner.Ended.IsCancellationRequested)
        {
            throw PartitionErrors.NoOwner(owner.Id, null);
        }
    }

    public ValueTask<bool> HasOldValueAsync(StreamId stream, byte[] json, CancellationToken cancellationToken) => new(false);

    public void Changes(string kind) => _findings.Count(kind);

    public void Remains(string sentence) => _findings.Remains(sentence);

    private async ValueTask WaitForConsumersAsync(RemovalCaller[] callers, CancellationToken cancellationToken)
    {
        var waits = new List<Task<string?>>();
        foreach (var consumer in await Backlog.ListAsync(book, owner.Id, cancellationToken).ConfigureAwait(false))
        {
            _findings.HasConsumers = true;
            var caller = Array.Find(callers, each => each.Consumer == consumer.Name
                && (each.IsCertain || removal.Deletes(new StreamId(each.Stream)))
                && (consumer.SpansPartitions || each.Partition == owner.Id.Value));
            var events = new UnhandledEvents(
                book, owner, removal.Scope.Force, recorded => IsDeletedNow(recorded) && caller?.HasReached(recorded) != true);
            if (caller is null && !IsDeletedToo(consumer))
                waits.Add(events.WaitAsync(consumer, cancellationToken));
            else if (caller is not null && await events.ExistAsync(consumer, cancellationToken).ConfigureAwait(false))
                _findings.Remains($"{consumer.Label} makes this call, and may not get the other events that are deleted.");
        }
        foreach (var why in (await Task.WhenAll(waits).ConfigureAwait(false)).OfType<string>())
            _findings.Blocks(why);
    }

    /// <summary>A call that joins or repeats a deletion drops nothing more.</summary>
    private bool IsDeletedNow(RecordedEvent recorded) => removal.Deletes(recorded) && !book.Client.Models.Tenants.IsDeleted(recorded.Stream)
        && !(recorded.Tags ?? [recorded.Stream.Value]).All(book.Client.Models.Tombstones.Has);

    /// <summary>A tenant's own subscriptions go with it.</summary>
    private bool IsDeletedToo(Backlog consumer) => removal.Scope is { Kind: RemovalKind.Tenant, Tenant: { } tenant }
        && consumer.Name.StartsWith(Backlog.NameOfSubscription(TenantScope.Named(tenant).SubscriptionPrefix), StringComparison.Ordinal);
}
