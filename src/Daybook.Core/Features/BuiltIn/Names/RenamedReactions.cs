using Daybook.Core.Log;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>Finds a renamed or removed reaction or outlet, which would skip or repeat events. The progress records name every reaction
/// that the book has had, so a rollback has no new name. It holds a reaction that returns after another has taken its place.
/// </summary>
internal sealed class RenamedReactions(NameCheck check)
{
    private const string Group = "reactions";

    private static readonly EventAudience s_audience = EventAudience.Default with { SkipsHistory = true };

    /// <summary>A process without the application's code, such as the tool's import, is not a release and removes nothing.</summary>
    private bool IsMaintenance => !check.Model.Aggregates.Any() && !check.Consumers.Classes.Any();

    public static string PlainNameOf(string reaction) => new ProjectionId(reaction, 1).PlainName;

    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        string[] own = [FailedTimers.Id.Name, TimerWriter.Identity.Name];
        string[] registered = [.. check.Consumers.Reactions.Keys.Except(own).Order(StringComparer.Ordinal)];
        if (registered.Length == 0 && (IsMaintenance || check.Recorded.NamesIn(Group).Length == 0))
            return;
        foreach (var name in check.Consumers.OfHost.Except(own))
            check.Declare(HostId(name));
        var recorded = (await check.Storage.Progress.ListAsync(cancellationToken).ConfigureAwait(false))
            .Select(each => each.Reaction).ToHashSet();
        string[] added = [.. registered.Except(recorded)];
        if (!check.Storage.IsNew && !recorded.Except(own).Any())
            check.Declare(DeclaredNames.IdOf(Group)); // the last release had none, so returning to that is a rollback
        if (!check.MayBePartial && check.Compare(Group, registered, static _ => false) is { IsRollback: false } change && added is [])
            await CheckRemovedAsync(change, cancellationToken).ConfigureAwait(false);
        foreach (var old in recorded.Except(own).Except(registered).Order(StringComparer.Ordinal))
        {
            if (added.Length > 0 && (check.Consumers.IsGivenUp(old) || check.WasAdmitted(HostId(old))))
                await CheckReplacedAsync(old, added, cancellationToken).ConfigureAwait(false);
            foreach (var name in registered.Where(name => check.WasAdmitted(RepeatId(name, old)) && !check.WasAdmitted(BothId(name, old))))
                await HoldAsync(name, old, cancellationToken).ConfigureAwait(false);
        }
        foreach (var name in registered)
        {
            foreach (var other in registered.Where(other => check.WasAdmitted(RepeatId(name, other))))
                check.Declare(BothId(name, other));
        }
    }

    /// <summary>Declares that a reaction belongs to the host of plugins, so that it is gone if a later host lacks it.</summary>
    private static string HostId(string name) => DeclaredNames.IdOf("host", name);

    /// <summary>Declares that a reaction may repeat what another has done.</summary>
    private static string RepeatId(string name, string other) => DeclaredNames.IdOf("repeats", name, other);

    /// <summary>Declares that a release has had both reactions, so they are not the same.</summary>
    private static string BothId(string name, string other) => DeclaredNames.IdOf("both", name, other);

    /// <summary>While the last release runs, it still works on its backlog. That of a copy without side effects is the original's.
    /// </summary>
    private async ValueTask CheckRemovedAsync(NameChange change, CancellationToken cancellationToken)
    {
        if (change.Gone is [] || await check.IsRunningAsync(cancellationToken).ConfigureAwait(false)
            || await SideEffectRecord.IsOffAsync(check.Storage.Coordinator, cancellationToken).ConfigureAwait(false))
            return;
        foreach (var old in change.Gone)
        {
            var name = PlainNameOf(old);
            if (await BacklogAsync(old, cancellationToken).ConfigureAwait(false) is not null)
                check.Refuse(name, change.Id, $"The reaction or outlet '{name}' is gone, and has unhandled events. Register it until " +
                    $"it has caught up, or give them up with 'daybook reactions retire {name} --book BOOK'.");
        }
    }

    private async ValueTask CheckReplacedAsync(string old, string[] added, CancellationToken cancellationToken)
    {
        var name = PlainNameOf(old);
        var id = DeclaredNames.IdOf(added.Prepend(old));
        if (await IsRetiredAsync(old, cancellationToken).ConfigureAwait(false))
            return;
        foreach (var successor in added)
        {
            check.Declare(RepeatId(old, successor));
            if (!check.IsAccepted(name, id))
                check.Declare(RepeatId(successor, old));
        }
        var why = Array.Exists(added, each => check.Consumers.Reactions[each] == ReactionStart.Beginning)
            ? "the new one would handle the old one's events again"
            : await BacklogAsync(old, cancellationToken).ConfigureAwait(false);
        if (why is not null)
        {
            check.Refuse(name, id,
                $"The reaction or outlet '{name}' is gone, {NameChange.List(added.Select(PlainNameOf))} is new, and {why}. If it was " +
                $"renamed, keep its stored name. If it was removed, give up its unhandled events with " +
                $"'daybook reactions retire {name} --book BOOK'.");
        }
    }

    /// <summary>Each run compares the progress of both, because the other one may still be running.</summary>
    private async ValueTask HoldAsync(string reaction, string substitute, CancellationToken cancellationToken)
    {
        if (await IsRetiredAsync(substitute, cancellationToken).ConfigureAwait(false))
            return;
        var name = PlainNameOf(reaction);
        var other = PlainNameOf(substitute);
        var id = RepeatId(reaction, substitute);
        check.Holds.Substitutes.Add(new(reaction, substitute, check.IsAccepted(name, id) ? null
            : $"'{other}' has run in place of '{name}'. If that was another name of the same reaction or outlet, '{name}' would repeat " +
            $"its side effects: call AcceptShape(\"{name}\", \"{id}\") on the builder to continue where '{other}' has stopped. " +
            $"Otherwise run 'daybook reactions retire {other}', and '{name}' handles those events."));
    }

    private async ValueTask<bool> IsRetiredAsync(string reaction, CancellationToken cancellationToken) =>
        await ProgressOfAsync(reaction, new PartitionId(0), cancellationToken).ConfigureAwait(false) is { IsRetired: true };

    /// <returns>Why the reaction may get events that it has begun to handle, or has not handled; null if it has caught up.</returns>
    public async ValueTask<string?> BacklogAsync(string reaction, CancellationToken cancellationToken)
    {
        if (await check.IsRunningAsync(cancellationToken).ConfigureAwait(false))
            return "the previous release is still running";
        return await UnreadEvents.ExistAsync(check.Storage, ProgressInAsync, s_audience.Gets, cancellationToken).ConfigureAwait(false)
            ? $"'{PlainNameOf(reaction)}' has unhandled events"
            : null;

        ValueTask<ProgressState?> ProgressInAsync(PartitionId partition) => ProgressOfAsync(reaction, partition, cancellationToken);
    }

    private async ValueTask<ProgressState?> ProgressOfAsync(string reaction, PartitionId partition, CancellationToken cancellationToken)
    {
        try
        {
            return await check.Storage.Progress.ReadAsync(reaction, partition, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NewerFormat)
        {
            return null; // The owner reports it. Commands must not fail because of it.
        }
    }
}
