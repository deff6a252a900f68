using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>Finds a renamed reaction or outlet, which would skip or repeat events, and a renamed step, whose command would get a new id.
/// </summary>
internal sealed class RenamedReactions(NameCheck check)
{
    private static readonly EventAudience s_audience = EventAudience.Default with { SkipsHistory = true };

    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        await CheckNamesAsync(cancellationToken).ConfigureAwait(false);
        foreach (var (reaction, command, change) in TypeReflection.IsSupported ? CompareSteps() : [])
        {
            if (change is { Gone: [_, ..], Added: [_, ..] }
                && await BacklogAsync(reaction, cancellationToken).ConfigureAwait(false) is { } why)
            {
                check.Refuse(PlainNameOf(reaction), change.Id,
                    $"The reaction '{PlainNameOf(reaction)}' sends '{command}' as the step {NameChange.List(change.Added)} instead of " +
                    $"{NameChange.List(change.Gone)}, and {why}. If an event is delivered again, the command would take effect twice. " +
                    "Keep the step's name; a call without one has the step ''.",
                    change.IsRollback);
            }
        }
    }

    private static string PlainNameOf(string reaction) => new ProjectionId(reaction, 1).PlainName;

    private static (string, string)? UseOf(MethodBase called) =>
        called.DeclaringType == typeof(ReactionContext) && called.Name == nameof(ReactionContext.SendAsync)
            ? (called.GetGenericArguments()[0].Name, "step")
            : null;

    /// <summary>The steps are compared for each type of command, so that removing one command and adding another is no rename.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private List<(string Reaction, string Command, NameChange Change)> CompareSteps() =>
    [
        .. from reaction in check.Consumers.Classes
           where reaction.Class.IsAssignableTo(typeof(IReaction)) && !CodeOrigin.IsDaybook(reaction.Class.Assembly)
           let members = StoredMembers.Hierarchy(reaction.Class).SelectMany(type => type.GetMembers(CodeDigest.Declared))
           let code = ConstantArguments.In(members.OfType<MethodBase>(), UseOf)
           from command in code?.Uses ?? []
           let key = $"steps/{PlainNameOf(reaction.Name)}/{command}"
           select (reaction.Name, command, check.Compare(key, code!.Of(command), name => code.Literals.Contains(name) && code.HasComputed)),
    ];

    /// <summary>The progress records name every reaction that the book has had, so a rollback has no new name.</summary>
    private async ValueTask CheckNamesAsync(CancellationToken cancellationToken)
    {
        var registered = check.Consumers.Reactions;
        string[] own = [FailedTimers.Id.Name, TimerWriter.Identity.Name];
        if (!registered.Keys.Except(own).Any())
            return;
        var recorded = (await check.Storage.Progress.ListAsync(cancellationToken).ConfigureAwait(false))
            .Select(each => each.Reaction).ToHashSet();
        string[] added = [.. registered.Keys.Except(own).Except(recorded).Order(StringComparer.Ordinal)];
        var gone = recorded.Except(own).Except(registered.Keys).Where(check.Consumers.IsGivenUp).Order(StringComparer.Ordinal);
        foreach (var old in added.Length > 0 ? gone : Enumerable.Empty<string>())
        {
            if (await ProgressOfAsync(old, new PartitionId(0), cancellationToken).ConfigureAwait(false) is { IsRetired: true })
                continue;
            var why = Array.Exists(added, name => registered[name] == ReactionStart.Beginning)
                ? "the new one would handle the old one's events again"
                : await BacklogAsync(old, cancellationToken).ConfigureAwait(false);
            if (why is null)
                continue;
            var name = PlainNameOf(old);
            check.Refuse(name, DeclaredNames.IdOf(added.Prepend(old)),
                $"The reaction or outlet '{name}' is gone, {NameChange.List(added.Select(PlainNameOf))} is new, and {why}. If it was " +
                $"renamed, keep its stored name. If it was removed, retire it with 'daybook reactions retire {name}'.");
        }
    }

    /// <returns>Why the reaction may get events that it has begun to handle, or has not handled; null if it has caught up.</returns>
    private async ValueTask<string?> BacklogAsync(string reaction, CancellationToken cancellationToken)
    {
        if (await check.IsRunningAsync(cancellationToken).ConfigureAwait(false))
            return "the previous release is still running";
        var search = new BoundedSearch(check.Storage);
        return await search.InAllAsync(HasCaughtUpAsync, cancellationToken).ConfigureAwait(false) ? null
            : $"'{PlainNameOf(reaction)}' has unhandled events";

        async ValueTask<bool> HasCaughtUpAsync(StoredJournal journal) =>
            await ProgressOfAsync(reaction, journal.Partition, cancellationToken).ConfigureAwait(false) is not { IsRetired: false } progress
            || await search.VisitAsync(journal, progress.Next, null, each => !s_audience.Gets(each), cancellationToken)
                .ConfigureAwait(false);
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
