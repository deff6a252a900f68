using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>Takes the orders of operators about tenants, on the owner of the lead partition, and records them in the book.</summary>
internal sealed class TenantManager
{
    private readonly OffboardingBook _book;
    private readonly TenantDriver _driver;
    private readonly PartitionSteps _steps;

    public TenantManager(OffboardingBook book, JobSupervisor jobs) =>
        (_book, _driver, _steps) = (book, new TenantDriver(book, jobs), new PartitionSteps(book));

    /// <summary>The partition whose owner takes the orders, and carries them out.</summary>
    public static PartitionId Lead => default;

    /// <summary>A partition has a new owner in this process.</summary>
    public void Owned(PartitionOwner owner)
    {
        if (owner.Id == Lead)
            _driver.Continue(owner);
    }

    /// <summary>What the order of a deletion removes from a partition.</summary>
    public Removal RemovalFor(RemovalOrder order, RemovalContext context) =>
        new TenantRemoval(_book, JournalRemoval.NoticeOf(order), context, order.Force);

    /// <returns>A number that stays the same for as long as the partition accepts no command of the suspended tenant.</returns>
    public ValueTask<long> StepAsync(PartitionId partition, TenantStep step, string tenant, CancellationToken cancellationToken) =>
        _steps.TakeAsync(_book.Router.OwnerOf(partition), step, TenantScope.Named(tenant), cancellationToken);

    /// <summary>The tenants that have streams in a partition, or other records at the end of its journal.</summary>
    public ValueTask<IReadOnlyCollection<string>> NamesAsync(PartitionId partition, CancellationToken cancellationToken) =>
        _steps.NamesAsync(_book.Router.OwnerOf(partition), cancellationToken);

    /// <summary>Whether a search finds a tenant in a partition.</summary>
    public ValueTask<bool> HasAsync(PartitionId partition, TenantSearch search, string tenant, CancellationToken cancellationToken) =>
        _steps.HasAsync(_book.Router.OwnerOf(partition), search, TenantScope.Named(tenant), cancellationToken);

    /// <summary>Records an order, and starts on it. Without a tenant, it lists all.</summary>
    public async ValueTask<IReadOnlyList<TenantStatus>> OrderAsync(TenantOrder order, string? tenant, CancellationToken cancellationToken)
    {
        var (lead, seen) = (_book.Router.OwnerOf(Lead), _driver.Changes);
        if (tenant is not null)
            _book.Book.Models.Now.Codec.Reserved.Checked(TenantScope.Named(tenant));
        var found = await LookAsync(tenant, cancellationToken).ConfigureAwait(false);
        if (tenant is null || order == TenantOrder.Look || (order == TenantOrder.Wait && found[0] is { Step: null } or { Error: not null }))
            return found;
        if (order == TenantOrder.Wait)
        {
            _driver.StartIfMissed(tenant);
            await _driver.WaitForChangeAsync(lead, seen, cancellationToken).ConfigureAwait(false);
            return await LookAsync(tenant, cancellationToken).ConfigureAwait(false);
        }
        while (true)
        {
            try
            {
                return [await ChangeAsync(order, tenant, cancellationToken).ConfigureAwait(false)];
            }
            catch (DaybookException e) when (e.Code == ErrorCode.VersionMismatch)
            {
                // Progress was recorded meanwhile.
            }
        }
    }

    private async ValueTask<IReadOnlyList<TenantStatus>> LookAsync(string? tenant, CancellationToken cancellationToken)
    {
        var finder = new TenantFinder(_book);
        if (tenant is not null)
            return [_driver.WithError(await _book.Records.DescribeAsync(tenant, finder.HasAsync, cancellationToken).ConfigureAwait(false))];
        var all = await _book.Records.DescribeAllAsync(finder.ListAsync, cancellationToken).ConfigureAwait(false);
        return [.. all.Select(_driver.WithError)];
    }

    private async ValueTask<TenantStatus> ChangeAsync(TenantOrder order, string tenant, CancellationToken cancellationToken)
    {
        var record = await _book.Records.ReadAsync(tenant, cancellationToken).ConfigureAwait(false);
        return order switch
        {
            TenantOrder.Suspend or TenantOrder.Resume when record is { Deletes: true } => throw ClosedTenants.Deleted(),
            TenantOrder.Suspend or TenantOrder.Delete or TenantOrder.ForceDelete =>
                await BeginAsync(tenant, order, record, cancellationToken).ConfigureAwait(false),
            TenantOrder.Resume => await ResumeAsync(tenant, cancellationToken).ConfigureAwait(false),
            _ => throw new DaybookException(ErrorCode.InvalidArgument, $"This release of Daybook does not know the order {order}."),
        };
    }

    /// <summary>An order that is repeated continues at its step, or starts from the first if it had finished.</summary>
    private async ValueTask<TenantStatus> BeginAsync(
        string tenant, TenantOrder order, TenantRecord? found, CancellationToken cancellationToken)
    {
        var deletes = order != TenantOrder.Suspend;
        var record = found is not null && found.Deletes == deletes
            ? found
            : new TenantRecord(TenantRecord.NewestFormat, _book.Book.Time.GetUtcNow()) { Tenant = tenant, Deletes = deletes };
        await _driver.NoteOrderAsync(tenant, cancellationToken).ConfigureAwait(false);
        try
        {
            var force = record is { Force: true, Step: not null }
                || (order == TenantOrder.ForceDelete && await _book.IsFinalizedAsync(cancellationToken).ConfigureAwait(false));
            record = record with { Step = record.Step ?? TenantRecord.FirstStep, Error = null, Force = force };
            record = await _book.Records.WriteAsync(record, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _driver.Start(tenant); // even a write that fails may have taken effect
        }
        return record.ToStatus();
    }

    private async ValueTask<TenantStatus> ResumeAsync(string tenant, CancellationToken cancellationToken)
    {
        await _driver.NoteOrderAsync(tenant, cancellationToken).ConfigureAwait(false);
        await _book.Records.EndSuspensionAsync(tenant, cancellationToken).ConfigureAwait(false);
        _driver.Stop(tenant);
        await _book.EverywhereAsync(TenantStep.Refresh, tenant, cancellationToken).ConfigureAwait(false);
        return new TenantStatus { Name = tenant };
    }
}
