using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Finds the timers that a release can no longer cancel or replace: its handlers have dropped their name, or some handler uses the name
/// that has replaced it without cancelling the old one. After a rollback, such a handler fails where such a timer is pending.
/// </summary>
/// <param name="check">The release.</param>
/// <param name="category">The category whose timers are checked.</param>
/// <param name="handlers">The handlers that take its aggregates.</param>
/// <param name="read">Returns the book's timers.</param>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class RenamedTimers(NameCheck check, string category, TimerCode[] handlers, Func<ValueTask<StoredTimers>> read)
{
    private readonly HashSet<string> _held = new(StringComparer.Ordinal);

    private string HeldGroup => $"held-timers/{category}";

    public static async ValueTask CheckAsync(NameCheck check, CancellationToken cancellationToken)
    {
        StoredTimers? stored = null;
        var handlers = check.Model.Commands.Select(command => (Command: command, Code: TimerCode.Of(command)))
            .SelectMany(each => each.Command.Aggregates.Distinct(), (each, state) => (state.Category, each.Code))
            .GroupBy(each => each.Category, each => each.Code);
        foreach (var ofCategory in handlers.Where(all => !all.Contains(null)))
        {
            await new RenamedTimers(check, ofCategory.Key, [.. ofCategory!], ReadAsync).CheckAsync(cancellationToken)
                .ConfigureAwait(false);
        }

        async ValueTask<StoredTimers> ReadAsync() =>
            stored ??= await new StoredTimers(check.Storage, check.Model).ReadAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        foreach (var handler in handlers)
        {
            foreach (var name in handler.Names)
                check.Declare(UseId(handler, name));
            foreach (var name in handler.Cancels)
                check.Declare(CancelId(name));
        }
        var group = $"timers/{category}";
        var change = check.Compare(group, handlers.SelectMany(handler => handler.Names), MayUse);
        if (check.Recorded.NamesIn(group).Length == 0 && change is { IsRollback: false, Added: [_, ..] })
            change = CompareWithBook(change, await read().ConfigureAwait(false));
        await CheckDroppedAsync(change, cancellationToken).ConfigureAwait(false);
        await CheckSuccessorsAsync(change, cancellationToken).ConfigureAwait(false);
        check.Replace(HeldGroup, _held);
    }

    /// <summary>Without recorded names, a timer counts as renamed if its command is now scheduled under a name that the book lacks.
    /// </summary>
    private NameChange CompareWithBook(NameChange change, StoredTimers stored)
    {
        var added = Array.FindAll(change.Added, name => stored.Find(category, name) is null);
        var gone = stored.Of(category).Where(timer => timer.PendingIn is not null && !MayUse(timer.Name) && IsScheduledAs(timer, added)
            && !handlers.Any(handler => handler.HasComputed && timer.Commands.Any(handler.MaySchedule)));
        return change with { Added = added, Gone = [.. gone.Select(timer => timer.Name).Order(StringComparer.Ordinal)] };
    }

    /// <summary>A timer that nothing has ever cancelled may simply not be set any more.</summary>
    private async ValueTask CheckDroppedAsync(NameChange change, CancellationToken cancellationToken)
    {
        var held = Array.FindAll(check.Recorded.NamesIn(HeldGroup), name => !MaySet(name) && FormerUsersOf(name).Any());
        var isRenamed = change.Added.Length > 0;
        string[] lost = [.. change.Gone.Where(name => isRenamed || (!check.MayBePartial && check.WasAdmitted(CancelId(name)))).Union(held)];
        var mayGetMore = isRenamed || held.Length > 0 || change.IsRollback;
        if (lost.Length > 0 && await WhyPendingAsync(lost, mayGetMore, cancellationToken).ConfigureAwait(false) is { } why)
            Report(change, lost, $"The handlers of '{category}' no longer use the timer name {NameChange.List(lost)}, but {why}.");
    }

    /// <summary>The successors of a name are those that were new in the release that stopped setting it.</summary>
    private async ValueTask CheckSuccessorsAsync(NameChange change, CancellationToken cancellationToken)
    {
        var earlier = check.Recorded.NamesIn($"timers/{category}");
        foreach (var name in earlier.Union(handlers.SelectMany(handler => handler.Cancels)))
        {
            var group = $"successors/{category}/{name}";
            var gaps = $"uncancelled/{category}/{name}";
            var recorded = check.Recorded.NamesIn(group);
            string[] successors = MaySet(name) || !MayUse(name) ? []
                : recorded.Length > 0 ? recorded
                : [name, .. change.Added.Where(MaySet)];
            check.Replace(group, successors);
            check.Replace(gaps, []);
            foreach (var successor in successors)
                check.Declare(CancelId(successor));
            string[] lacking = [.. handlers.Where(handler => handler.Names.Intersect(successors).Any() && !handler.MayUse(name))
                .Select(handler => handler.CommandName)];
            if (lacking.Length == 0 || check.Compare(gaps, lacking, static _ => false) is not { Added: [_, ..] } gap)
                continue;
            var timer = (await read().ConfigureAwait(false)).Find(category, name);
            if ((timer is null ? earlier.Contains(name) : IsScheduledAs(timer, successors))
                && await WhyPendingAsync([name], mayGetMore: true, cancellationToken).ConfigureAwait(false) is { } why)
            {
                Report(gap, [name], $"The handler of {NameChange.List(gap.Added)} uses the timer name " +
                    $"{NameChange.List(successors.Except([name]))} of '{category}' without cancelling the old name '{name}', but {why}.");
            }
        }
    }

    private void Report(NameChange change, string[] names, string finding)
    {
        const string Remedy = "until the old timers have ended, cancel the old name wherever you set or cancel the new one.";
        if (!change.IsRollback)
        {
            check.Refuse(category, change.Id, $"{finding} Such a timer could not be cancelled or replaced. Keep the name. Or, {Remedy}");
            return;
        }
        var error = check.Hold(category, change.Id, $"{finding} A command that would have cancelled or replaced such a timer fails " +
            $"while it is pending. Deploy a release that has the name. Or, {Remedy}");
        foreach (var name in error is null ? [] : names)
        {
            _held.Add(name);
            check.Holds.Timers.AddRange(FormerUsersOf(name).Select(handler => (handler.Command, new LostTimer(category, name, error!))));
        }
    }

    /// <returns>What is known of the pending timers with these names; null if there are none.</returns>
    private async ValueTask<string?> WhyPendingAsync(string[] names, bool mayGetMore, CancellationToken cancellationToken)
    {
        if (mayGetMore && await check.IsRunningAsync(cancellationToken).ConfigureAwait(false))
            return "the running release still uses that name";
        var stored = await read().ConfigureAwait(false);
        return names.Select(name => stored.Find(category, name)?.PendingIn).FirstOrDefault(stream => stream is not null) is { } first
            ? $"'{first}' has such a timer"
            : stored.IsComplete ? null : "such timers may be pending";
    }

    private bool MayUse(string name) => handlers.Any(handler => handler.MayUse(name));

    private bool MaySet(string name) => handlers.Any(handler => handler.MaySet(name));

    private bool IsScheduledAs(StoredTimer timer, string[] names) =>
        handlers.Any(handler => handler.Sets.Intersect(names).Any() && timer.Commands.Any(handler.MaySchedule));

    private IEnumerable<TimerCode> FormerUsersOf(string name) =>
        handlers.Where(handler => check.WasAdmitted(UseId(handler, name)) && !handler.MayUse(name));

    private string UseId(TimerCode handler, string name) => DeclaredNames.IdOf("timer", category, name, handler.CommandName);

    private string CancelId(string name) => DeclaredNames.IdOf("cancels", category, name);
}
