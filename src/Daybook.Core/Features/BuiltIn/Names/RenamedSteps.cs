using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Model;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>
/// Finds a renamed step of a reaction, whose command would get a new id. The steps are compared for each type of command, so that removing
/// one command and adding another is no rename. A step whose code does not show the type may send any command.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class RenamedSteps(NameCheck check)
{
    private const string AnyCommand = nameof(Object);

    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        foreach (var (reaction, type) in check.Consumers.Classes)
        {
            var methods = StoredMembers.Hierarchy(type).SelectMany(each => each.GetMembers(CodeDigest.Declared)).OfType<MethodBase>();
            if (type.IsAssignableTo(typeof(IReaction)) && !CodeOrigin.IsDaybook(type.Assembly)
                && ConstantArguments.In(methods, UseOf) is { } code)
                await CheckAsync(reaction, code, cancellationToken).ConfigureAwait(false);
        }
    }

    private static (string, string)? UseOf(MethodBase called)
    {
        if (called.DeclaringType != typeof(ReactionContext) || called.Name != nameof(ReactionContext.SendAsync))
            return null;
        var command = called.GetGenericArguments()[0];
        return (command.IsAbstract || command.IsGenericParameter ? AnyCommand : command.Name, "step");
    }

    private static bool MayBeSame(string command, string other) => command == other || command == AnyCommand || other == AnyCommand;

    private async ValueTask CheckAsync(string reaction, ConstantArguments code, CancellationToken cancellationToken)
    {
        var name = RenamedReactions.PlainNameOf(reaction);
        var prefix = $"steps/{name}/";
        var changes = check.Recorded.Groups.Keys.Where(group => group.StartsWith(prefix, StringComparison.Ordinal))
            .Select(group => group[prefix.Length..]).Union(code.Uses)
            .ToDictionary(command => command, command => check.Compare(prefix + command, code.Of(command), step => MayKeep(command, step)));
        var lost = check.Recorded.NamesIn($"held-steps/{name}").Where(step => !code.MayPass(step)).ToList();
        foreach (var (command, change) in changes)
        {
            var related = changes.Where(other => MayBeSame(command, other.Key)).SelectMany(other => other.Value.Gone).Distinct().ToList();
            string[] added = [.. change.Added.Except(related)];
            var gone = related.FindAll(step => !code.Uses.Any(use => MayBeSame(command, use) && code.MayPass(step, use)));
            if (added.Length == 0 || gone.Count == 0
                || await new RenamedReactions(check).BacklogAsync(reaction, cancellationToken).ConfigureAwait(false) is not { } why)
                continue;
            var finding = $"The reaction '{name}' sends {(command == AnyCommand ? "a command" : $"'{command}'")} as the step " +
                $"{NameChange.List(added)} instead of {NameChange.List(gone)}, and {why}.";
            if (!change.IsRollback)
            {
                check.Refuse(name, change.Id, $"{finding} If an event is delivered again, the command would take effect twice. Keep the " +
                    "step's name; a call without one has the step ''.");
            }
            else if (check.Hold(name, change.Id, $"{finding} It fails at an event for which the other step was sent.") is not null)
            {
                lost.AddRange(gone.Where(step => !code.MayPass(step)));
            }
        }
        Hold(name, [.. lost.Distinct()]);

        bool MayKeep(string command, string step) => code.HasComputed && code.MayPass(step) && code.Uses.Contains(command);
    }

    private void Hold(string reaction, List<string> steps)
    {
        steps.RemoveAll(step => check.IsAccepted(reaction, IdOf(step)));
        check.Replace($"held-steps/{reaction}", steps);
        check.Holds.Steps.AddRange(steps.Select(step => new LostStep(reaction, step,
            $"Another release has sent a command for this event as the step '{step}', which this release has under another name. It " +
            "would take effect twice. Deploy a release that has that step, or skip the event. To send the command again, call " +
            $"AcceptShape(\"{reaction}\", \"{IdOf(step)}\") on the builder.")));

        string IdOf(string step) => DeclaredNames.IdOf("held-step", reaction, step);
    }
}
