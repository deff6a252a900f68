using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Finds the code of a model that would never be called, and the events that would never reach a state. Nothing else would show
/// those mistakes.</summary>
/// <param name="model">Receives the findings.</param>
/// <param name="upcasts">What old event types are read as.</param>
internal sealed class ModelCheck(BookModelBuilder model, IReadOnlyDictionary<Type, Type> upcasts)
{
    private readonly HashSet<Type> _read =
        [.. model.EventTypes.Values.Concat(upcasts.Values).Where(type => upcasts.GetValueOrDefault(type, type) == type)];

    /// <exception cref="DaybookException">The upcasts form a cycle, so nothing else can be checked.</exception>
    public void Run()
    {
        CheckCircles();
        foreach (var command in model.Bindings.Where(command => command.Method is not null))
        {
            command.Validations = [];
            new HandlerConventions(command, command.Method!, model.Mistakes.Add).Apply();
        }
        foreach (var aggregate in model.Aggregates)
        {
            aggregate.NestedCategories = [.. model.Aggregates.Select(other => other.Category)
                .Where(other => other.StartsWith($"{aggregate.Category}/", StringComparison.Ordinal))];
            foreach (var parameter in aggregate.Parameters)
                model.Mistakes.Collect(() => CheckIsCalled(aggregate, parameter));
        }
        if (TypeReflection.IsSupported)
            CheckCode();
        if (model.IsPartial)
            return;
        model.Mistakes.AddRange(model.Unregistered.Findings(runsReactions: !model.IsClient));
        foreach (var type in _read.Where(IsUntaken).OrderBy(type => type.FullName, StringComparer.Ordinal))
            model.Mistakes.Add(
                $"No state takes events of type '{type}'. Add a Create or Apply method to the state they belong to, or register their " +
                "upcast. If they change no state, mark the type with [EventType(\"…\", ChangesState = false)].");
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private void CheckCode()
    {
        foreach (var aggregate in model.Aggregates)
        {
            var handlers = model.Bindings.Where(each => each.Aggregates.Contains(aggregate)).Select(each => each.Method)
                .OfType<MethodInfo>();
            model.Mistakes.AddRange(StateConventionCheck.Findings(aggregate));
            model.Mistakes.AddRange(UncalledFolds.Findings(aggregate));
            model.Mistakes.AddRange(StaticTemplates.Findings(aggregate.StateType, handlers));
        }
        foreach (var command in model.Bindings.Where(command => command.Method is not null))
            model.Mistakes.AddRange(StrayValidations.Findings(command, model.Unregistered.Scanned));
        model.Mistakes.AddRange(model.Skipped.Findings(model.Bindings.ToDictionary(each => each.CommandType), model.IsPartial));
    }

    private bool IsUntaken(Type type) => model.Aggregates.Count > 0 && model.FoundEvents.Contains(type) && model.ChangesState(type)
        && !model.LooseEvents.Contains(type) && !model.Aggregates.Any(aggregate => aggregate.Knows(type));

    private void CheckCircles()
    {
        foreach (var start in upcasts.Keys)
        {
            var steps = 0;
            for (var type = start; upcasts.TryGetValue(type, out var next) && next != type; type = next)
            {
                if (steps++ > upcasts.Count)
                    throw new DaybookException(ErrorCode.InvalidArgument, $"The upcasts from '{start}' form a cycle.");
            }
        }
    }

    private void CheckIsCalled(AggregateModel aggregate, Type parameter)
    {
        if (parameter == typeof(object) || _read.Any(type => aggregate.Calls(parameter, type)))
            return;
        var finding = $"The methods of '{aggregate.StateType}' that take '{parameter}' can never be called: {Why(parameter)}";
        if (upcasts.ContainsKey(parameter) ? !aggregate.Knows(model.ReadAs(parameter)) : !EventTypes.IsNamed(parameter))
            throw new DaybookException(ErrorCode.InvalidArgument, finding);
        model.Warnings.Add(finding);
    }

    private string Why(Type parameter)
    {
        if (upcasts.TryGetValue(parameter, out var next))
            return $"an upcast reads events of that type as '{next}'. Take that type instead.";
        if (_read.Any(parameter.IsAssignableFrom))
            return "every event of that type goes to a method with a more specific type. Remove them.";
        return parameter.IsAbstract || parameter.IsInterface
            ? "no registered event type derives from it. Register the assembly of those that do, and mark each of them with " +
                "[EventType(\"…\")]."
            : "the event type has no stable name. Mark it with [EventType(\"…\")], or rename the method if the type is not an event.";
    }
}
