using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The constant names of the timers that one handler sets and cancels.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class TimerCode(CommandBinding command, ConstantArguments code)
{
    private const string Setting = "sets";
    private const string Cancelling = "cancels";

    public CommandBinding Command => command;

    public string CommandName => CommandFingerprint.NameOf(command.CommandType);

    public string[] Sets { get; } = [.. code.Of(Setting)];

    public string[] Cancels { get; } = [.. code.Of(Cancelling)];

    public IEnumerable<string> Names => Sets.Union(Cancels);

    public bool HasComputed => code.HasComputed;

    /// <returns>Null if the handler cannot be read.</returns>
    public static TimerCode? Of(CommandBinding command) =>
        command.Method is { } method && ConstantArguments.In([method], UseOf) is { } code ? new(command, code) : null;

    /// <summary>The constant names that the handlers which take an aggregate set.</summary>
    public static List<string> NamesSetFor(AggregateModel aggregate, BookModel model) =>
        [.. model.Commands.Where(each => each.Aggregates.Any(taken => taken.Category == aggregate.Category))
            .SelectMany(each => Of(each)?.Sets ?? [])];

    public bool MayUse(string name) => code.MayPass(name);

    public bool MaySet(string name) => code.MayPass(name, Setting);

    /// <summary>Whether it has a command, given by its stored name, that it could schedule.</summary>
    public bool MaySchedule(string stored) => code.Types.Append(command.CommandType).Select(CommandFingerprint.NameOf)
        .Contains(stored[(stored.AsSpan().LastIndexOfAny('.', '+') + 1)..]);

    private static (string, string)? UseOf(MethodBase called) => called.Module != typeof(Decision).Module ? null : called switch
    {
        { Name: nameof(Decision.Schedule) } when IsOfDecision(called) => (Setting, "name"),
        { Name: nameof(Decision.Cancel) } when IsOfDecision(called) => (Cancelling, "name"),
        ConstructorInfo when called.DeclaringType == typeof(ScheduledCommand) => (Setting, nameof(ScheduledCommand.Name)),
        ConstructorInfo when called.DeclaringType == typeof(CancelledCommand) => (Cancelling, nameof(CancelledCommand.Name)),
        _ => null,
    };

    private static bool IsOfDecision(MethodBase called) =>
        called.DeclaringType == typeof(Decision) || called.DeclaringType == typeof(DecisionTarget);
}
