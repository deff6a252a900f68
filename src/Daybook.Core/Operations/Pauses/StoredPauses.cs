using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Operations;

/// <summary>Pauses and resumes consumers in the records of a book, without its processes.</summary>
internal sealed class StoredPauses(StoredBook book)
{
    /// <summary>The book must be stopped, because its processes look for a new pause only when they are told.</summary>
    /// <returns>A warning; null for none.</returns>
    public async Task<string?> PauseAsync(string name, string? reason, CancellationToken cancellationToken)
    {
        reason = ConsumerControl.CheckedReason(reason);
        var warning = await CheckNameAsync(name, cancellationToken).ConfigureAwait(false);
        await RequireStoppedAsync("Nothing was changed", cancellationToken).ConfigureAwait(false);
        await PauseRecord.AddAsync(book.Coordinator, new(name, TimeProvider.System.GetUtcNow(), reason), cancellationToken)
            .ConfigureAwait(false);
        await RequireStoppedAsync("The pause is recorded, but a process that has just started may have missed it", cancellationToken)
            .ConfigureAwait(false);
        return warning;
    }

    /// <summary>The book may be running: its processes poll while something is paused.</summary>
    public async Task ResumeAsync(string name, CancellationToken cancellationToken)
    {
        if ((await PauseRecord.ReadAsync(book.Coordinator, cancellationToken).ConfigureAwait(false)).Find(name) is not null)
            await PauseRecord.RemoveAsync(book.Coordinator, name, cancellationToken).ConfigureAwait(false);
        else if (await CheckNameAsync(name, cancellationToken).ConfigureAwait(false) is not null) // it may be misspelled
            throw new DaybookException(ErrorCode.UnknownType, $"No projection '{name}' is paused. 'daybook pauses' lists what is.");
    }

    /// <returns>A warning if the name cannot be checked; otherwise null.</returns>
    private async Task<string?> CheckNameAsync(string name, CancellationToken cancellationToken)
    {
        await book.CountPartitionsAsync(cancellationToken).ConfigureAwait(false); // fails at an address without a book
        if (name == FailedTimers.Id.Name || name == TimerLedger.Table)
            throw new DaybookException(ErrorCode.InvalidArgument, $"'{name}' cannot be paused, because timers depend on it.");
        if (ProjectionId.IsName(name))
            return $"A stopped book does not list its projections, so the name '{name}' was not checked.";
        var known = (await ConsumerRegistry.Of(book).ReactionsAsync(cancellationToken).ConfigureAwait(false)).ToHashSet();
        known.Remove(FailedTimers.Id.Name);
        var names = string.Join(", ", known.Order(StringComparer.Ordinal).Select(each => $"'{each}'").DefaultIfEmpty("none"));
        return known.Contains(name) ? null : throw new DaybookException(ErrorCode.UnknownType,
            $"The book has no projection, reaction or outlet '{name}'. Its reactions and outlets are: {names}.");
    }

    private async Task RequireStoppedAsync(string outcome, CancellationToken cancellationToken)
    {
        if (book.Ledgers.ListsLocally)
            return; // this process holds the folder's lock
        var processes = await ((IProcessList)book.Coordinator).ListProcessesAsync(cancellationToken).ConfigureAwait(false);
        if (processes.Count > 0)
            throw new DaybookException(ErrorCode.AlreadyInUse,
                $"The book is in use by {string.Join(", ", processes.Select(each => each.Name).Distinct())}. {outcome}. " +
                "Pause it through a running node, with --book http://HOST:PORT.");
    }
}
