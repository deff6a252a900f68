using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Finds the timers that a release can no longer cancel or replace, because its handlers have dropped their name.</summary>
internal sealed class RenamedTimers(NameCheck check)
{
    private const string Sets = "sets";
    private const string Cancels = "cancels";

    public ValueTask CheckAsync(CancellationToken cancellationToken) =>
        TypeReflection.IsSupported && check.Model.Shapes.HasTimers ? CheckHandlersAsync(cancellationToken) : default;

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private async ValueTask CheckHandlersAsync(CancellationToken cancellationToken)
    {
        var handlers = check.Model.Commands.SelectMany(command => command.Aggregates.Distinct(), (command, state) => (command, state))
            .GroupBy(each => each.state.Category, each => each.command.Method);
        foreach (var ofCategory in handlers.Where(methods => methods.All(method => method is not null)))
        {
            if (ConstantArguments.In(ofCategory!, UseOf) is { } code)
                await CheckAsync(ofCategory.Key, code, cancellationToken).ConfigureAwait(false);
        }
    }

    private static (string, string)? UseOf(MethodBase called) => called.Module != typeof(Decision).Module ? null : called switch
    {
        { Name: nameof(Decision.Schedule) } when IsOfDecision(called) => (Sets, "name"),
        { Name: nameof(Decision.Cancel) } when IsOfDecision(called) => (Cancels, "name"),
        ConstructorInfo when called.DeclaringType == typeof(ScheduledCommand) => (Sets, nameof(ScheduledCommand.Name)),
        ConstructorInfo when called.DeclaringType == typeof(CancelledCommand) => (Cancels, nameof(CancelledCommand.Name)),
        _ => null,
    };

    private static bool IsOfDecision(MethodBase called) =>
        called.DeclaringType == typeof(Decision) || called.DeclaringType == typeof(DecisionTarget);

    /// <summary>A timer that nothing has ever cancelled may simply not be set any more.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private async ValueTask CheckAsync(string category, ConstantArguments code, CancellationToken cancellationToken)
    {
        foreach (var name in code.Of(Cancels))
            check.Declare(DeclaredNames.IdOf(Cancels, category, name));
        var change = check.Compare(
            $"timers/{category}", code.Of(Sets).Concat(code.Of(Cancels)), name => code.Literals.Contains(name) && code.HasComputed);
        var isRenamed = change.Added.Length > 0;
        var lost = Array.FindAll(change.Gone,
            name => isRenamed || (!check.MayBePartial && check.WasAdmitted(DeclaredNames.IdOf(Cancels, category, name))));
        if (lost.Length == 0)
            return;
        var why = isRenamed && await check.IsRunningAsync(cancellationToken).ConfigureAwait(false)
            ? "the running release still uses that name"
            : await PendingAsync(category, lost, cancellationToken).ConfigureAwait(false);
        if (why is not null)
        {
            check.Refuse(category, change.Id,
                $"The handlers of '{category}' no longer use the timer name {NameChange.List(lost)}, but {why}. Such a timer could not " +
                "be cancelled or replaced. Keep the name. Or, until the old timers have ended, cancel the old name wherever you set or " +
                "cancel the new one.",
                change.IsRollback);
        }
    }

    /// <returns>What is known of the pending timers with these names; null if there are none.</returns>
    private async ValueTask<string?> PendingAsync(string category, string[] names, CancellationToken cancellationToken)
    {
        var search = new BoundedSearch(check.Storage);
        var why = "such timers may be pending";
        return await search.InAllAsync(HasNoneAsync, cancellationToken).ConfigureAwait(false) ? null : why;

        async ValueTask<bool> HasNoneAsync(StoredJournal journal)
        {
            var pending = new PendingTimers();
            var carried = new TimerHistory(journal.Partition, journal.Reader).CarriedAsync(cancellationToken);
            if (!await carried.AllAsync(each => Fold(each) && search.Count(each.Data.Length), cancellationToken).ConfigureAwait(false)
                || !await search.VisitAsync(journal, default, EngineEvents.OfTimers, Fold, cancellationToken).ConfigureAwait(false))
                return false;
            if (pending.All.FirstOrDefault().SetBy is { } first)
                why = $"'{first.Stream}' has such a timer";
            return pending.Count == 0;

            bool Fold(RecordedEvent recorded)
            {
                var body = check.Model.Codec.ReadWithoutUpcasts(recorded.Type, recorded.Data.Span);
                if (body is CancelledCommand or TimersEnded || (body is CommandScheduled set && names.Contains(set.Name)
                    && check.Model.AggregateOf(recorded.Stream)?.Category == category))
                    pending.Apply(recorded, body);
                return true;
            }
        }
    }
}
