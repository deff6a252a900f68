using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <content>The changes of the <see cref="ClaimPeriod"/>. Each is a compare-and-set.</content>
internal sealed partial record StoredBook
{
    /// <summary>Returns null if the book has no such record.</summary>
    public async ValueTask<ClaimPeriod?> ReadClaimPeriodAsync(CancellationToken cancellationToken) =>
        ClaimPeriodIn(await CheckRecords.Claims.ReadAsync(Coordinator, cancellationToken).ConfigureAwait(false));

    /// <summary>The same for a reader that expects the period to have ended. A read may be stale, so it confirms the opposite with a
    /// write.</summary>
    public async ValueTask<ClaimPeriod?> ConfirmClaimPeriodAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var record = await CheckRecords.Claims.ReadAsync(Coordinator, cancellationToken).ConfigureAwait(false);
            var period = ClaimPeriodIn(record);
            if (period is not { State: ClaimState.On or ClaimState.Always })
                return period;
            if (await Coordinator.TryPutAsync(record!.Key, record.Value, record.Version, cancellationToken).ConfigureAwait(false)
                is not null)
                return period;
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Begins a period if all owners claim. It first marks the record, and then asks them. So an owner that does not claim is
    /// either found, or finds the mark and removes it.</summary>
    /// <param name="allClaimAsync">Asks the owners of all partitions.</param>
    /// <param name="time">The clock.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public Task BeginClaimPeriodAsync(Func<Task<bool>> allClaimAsync, TimeProvider time, CancellationToken cancellationToken) =>
        CheckOwnersAsync(
            allClaimAsync, marked => marked with { State = ClaimState.On, Since = time.GetUtcNow().ToUnixTimeSeconds() },
            cancellationToken);

    /// <summary>The same for a book that has had no owner yet. Call it before this process takes a partition over.</summary>
    public async Task BeginClaimPeriodIfNewAsync(CancellationToken cancellationToken)
    {
        if (IsNew)
        {
            await CheckOwnersAsync(
                () => HasNoJournalsAsync(cancellationToken), marked => marked with { State = ClaimState.Always }, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    /// <summary>Stores for how long a period has lasted, unless it has ended or a higher age is stored.</summary>
    public Task StoreClaimAgeAsync(ClaimPeriod period, TimeSpan age, CancellationToken cancellationToken) => ChangeClaimPeriodAsync(
        found => found?.Continues(period) == true ? found with { Age = Math.Max(found.Age, (long)age.TotalMilliseconds) } : found,
        cancellationToken);

    /// <summary>Whoever records commands without claiming their ids calls this after it has taken a journal over, and before it
    /// writes. It writes nothing in a book whose owners have never claimed.</summary>
    public Task EndClaimPeriodAsync(CancellationToken cancellationToken) =>
        ChangeClaimPeriodAsync(found => found is null ? null : new(Id, found.Generation, ClaimState.Off), cancellationToken);

    private async Task CheckOwnersAsync(Func<Task<bool>> check, Func<ClaimPeriod, ClaimPeriod> begin, CancellationToken cancellationToken)
    {
        var marked = await ChangeClaimPeriodAsync(
            found => found is null or { State: ClaimState.Off } ? new(Id, (found?.Generation ?? 0) + 1, ClaimState.Checking) : found,
            cancellationToken).ConfigureAwait(false);
        if (marked is not { State: ClaimState.Checking } || !await check().ConfigureAwait(false))
            return;
        await ChangeClaimPeriodAsync(found => marked.Continues(found) ? begin(marked) : found, cancellationToken).ConfigureAwait(false);
    }

    /// <returns>What is stored afterwards.</returns>
    private async Task<ClaimPeriod?> ChangeClaimPeriodAsync(Func<ClaimPeriod?, ClaimPeriod?> change, CancellationToken cancellationToken)
    {
        ClaimPeriod? changed = null;
        await CheckRecords.Claims.ChangeAsync(Coordinator, Change, cancellationToken).ConfigureAwait(false);
        return changed;

        byte[]? Change(CoordinationRecord? record)
        {
            changed = change(ClaimPeriodIn(record));
            return changed?.ToBytes() ?? record?.Value.ToArray();
        }
    }

    private ClaimPeriod? ClaimPeriodIn(CoordinationRecord? record) =>
        CheckRecords.Parse(record, ClaimPeriodJson.Default.ClaimPeriod) is { } period && period.Book == Id ? period : null;
}
