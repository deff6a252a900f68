using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>What the owner of a partition does when a tenant is listed, suspended, resumed or deleted.</summary>
internal sealed class PartitionSteps(OffboardingBook book)
{
    /// <summary>How many names a search for one tenant reads after a jump.</summary>
    private const int ProbedNames = 8;

    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(20);

    /// <summary>A step that takes longer fails, so that the tenant's status shows what it waits for.</summary>
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);

    private readonly ConcurrentDictionary<PartitionId, EventlessTenants> _eventless = new();

    /// <inheritdoc cref="TenantManager.NamesAsync"/>
    public async ValueTask<IReadOnlyCollection<string>> NamesAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var (tenants, next, reserved) = (new HashSet<string>(), default(ListCursor), book.Book.Models.Now.Codec.Reserved);
        do
        {
            (var page, next) = await owner.Reads.Heads.ListAsync(new ListRequest("", next), cancellationToken).ConfigureAwait(false);
            tenants.UnionWith(page.Select(stream => TenantScan.TenantOf(stream, reserved)).OfType<string>());
            if (next.After is { } name)
                next = new ListCursor(TenantScan.After(name));
        }
        while (next != default);
        tenants.UnionWith(await EventlessAsync(owner, readsAll: false, cancellationToken).ConfigureAwait(false));
        return tenants;
    }

    /// <inheritdoc cref="TenantManager.HasAsync"/>
    public async ValueTask<bool> HasAsync(PartitionOwner owner, TenantSearch search, TenantScope scope, CancellationToken token) =>
        search == TenantSearch.Streams
            ? await HasStreamAsync(owner, scope, token).ConfigureAwait(false)
            : (await EventlessAsync(owner, search == TenantSearch.AllRecords, token).ConfigureAwait(false)).Contains(scope.Tenant!);

    /// <inheritdoc cref="TenantManager.StepAsync"/>
    public async ValueTask<long> TakeAsync(PartitionOwner owner, TenantStep step, TenantScope scope, CancellationToken cancellationToken)
    {
        await book.Records.RefreshAsync(book.Closed, cancellationToken).ConfigureAwait(false);
        var mark = (owner.Journal.Epoch.Value << 32) ^ book.Closed.Admitted(scope.Tenant!);
        await IsBusyAsync(owner, scope, cancellationToken).ConfigureAwait(false); // fails unless this is still the owner
        if (step is TenantStep.Drain or TenantStep.Settle && !await WithinAsync(DrainAsync, cancellationToken).ConfigureAwait(false))
            throw Late(owner, "a command or timer of the tenant");
        if (owner.Feed.Head.Value == 0)
            return mark;
        var last = new Position(owner.Id, owner.Feed.Head.Plus(-1));
        if (step == TenantStep.Settle // a mark that differs from the last makes the caller ask again
            && !await WithinAsync(SettleAsync, cancellationToken).ConfigureAwait(false))
            return book.Consumers.AreReactionsWorking(last) ? ~book.Pauses.GetTimestamp() : throw Late(owner, "a reaction or outlet");
        if (step == TenantStep.Sweep && book.Closed.IsDeleted(scope.Tenant))
        {
            var record = await book.Records.ReadAsync(scope.Tenant!, cancellationToken).ConfigureAwait(false);
            await book.Consumers.SweepReadModelsAsync(last, scope, record?.Force == true, cancellationToken).ConfigureAwait(false);
        }
        return mark;

        async ValueTask SettleAsync(CancellationToken token)
        {
            await book.Consumers.SettleReactionsAsync(last, token).ConfigureAwait(false);
            await book.Consumers.SettleSubscriptionsAsync(last, scope, token).ConfigureAwait(false);
        }

        async ValueTask DrainAsync(CancellationToken token)
        {
            while (book.Consumers.IsSendingTimers(owner.Id, scope) || await IsBusyAsync(owner, scope, token).ConfigureAwait(false))
                await book.PauseAsync(s_look, token).ConfigureAwait(false);
        }
    }

    private static async ValueTask<bool> HasStreamAsync(PartitionOwner owner, TenantScope scope, CancellationToken cancellationToken)
    {
        for (var request = Probe(null); ;)
        {
            var (page, next) = await owner.Reads.Heads.ListAsync(request, cancellationToken).ConfigureAwait(false);
            if (page.Exists(stream => TenantScope.Of(new StreamId(stream.Name)) == scope))
                return true;
            if (next == default)
                return false;
            request = next.After is { } last && TenantRange.After(scope, last) is var target && target != last
                ? Probe(target)
                : new ListRequest("", next);
        }

        static ListRequest Probe(string? after) => new("", new ListCursor(after)) { Range = new("", after, ProbedNames) };
    }

    private ValueTask<IReadOnlySet<string>> EventlessAsync(PartitionOwner owner, bool readsAll, CancellationToken cancellationToken) =>
        _eventless.GetOrAdd(owner.Id, _ => new()).FindAsync(owner.Journal.Reader, owner.Feed.Head, readsAll, cancellationToken);

    private static ValueTask<bool> IsBusyAsync(PartitionOwner owner, TenantScope scope, CancellationToken cancellationToken)
    {
        var request = new StreamWorkRequest(stream => scope.Contains(stream));
        owner.Post(request);
        return request.AnswerAsync(cancellationToken);
    }

    private async ValueTask<bool> WithinAsync(Func<CancellationToken, ValueTask> wait, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(s_patience, book.Pauses);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            await wait(either.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private static DaybookException Late(PartitionOwner owner, string awaited) => new(ErrorCode.StoreFailed,
        $"Partition {owner.Id} has waited {s_patience.TotalSeconds} s for {awaited}. 'daybook projections status' shows which " +
        "consumers lag or fail.");
}
